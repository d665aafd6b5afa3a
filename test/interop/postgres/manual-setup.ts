// Types the commands of docs/postgresql.md, and starts the writing client before the first move.
import { expect } from 'vitest';
import { postgresPage } from '../chapter/typed-pages.ts';
import { sites, type DatabaseHosts } from './database-hosts.ts';

export async function typePostgresPage(hosts: DatabaseHosts): Promise<void> {
  const invitations: string[] = [];
  expect(postgresPage.length).toBeGreaterThan(6);
  for (const { host, command } of postgresPage) {
    if (command.includes(' move ') && hosts.writes().length === 0) {
      await hosts.startWriter();
      await hosts.nextCommit(sites[0]);
    }
    const said = await hosts.say(
      host,
      command.replace(/^sudo /, ''),
      command.endsWith(' join') ? invitations.shift() : '',
    );
    invitations.push(...(said.match(/geobooth1\.\S+/g) ?? []));
  }
}
