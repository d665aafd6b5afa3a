// A folder of root with the file `secret`, which only root can read, and the folder `home`, which belongs to another user.
import { chownSync, lchownSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { makeTemporaryDirectory } from './temporary-directory.ts';

export const USER = { uid: 65_534, gid: 65_534 };
/** The account `daemon` or `bin`, which every distribution has. */
export const OTHER = { uid: 2, gid: 2 };

export async function makeUserFolder() {
  const { path, remove } = await makeTemporaryDirectory('user');
  onTestFinished(remove);
  const at = (name: string) => join(path, name);
  const given = (name: string, { uid, gid }: typeof USER) => {
    lchownSync(at(name), uid, gid);
    return at(name);
  };
  mkdirSync(at('home'));
  chownSync(at('home'), USER.uid, USER.gid);
  writeFileSync(at('secret'), 'secret', { mode: 0o600 });
  return {
    at,
    folder: (name: string, owner = USER) => {
      mkdirSync(at(name), { recursive: true });
      return given(name, owner);
    },
    link: (target: string, name: string) => {
      symlinkSync(target, at(name));
      return given(name, USER);
    },
    write: (name: string, text: string, owner = USER) => {
      writeFileSync(at(name), text);
      return given(name, owner);
    },
  };
}
