// Tests tab completion for geo in real shells, each on its own pseudo-terminal.
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../../../../../support/requirements.ts';
import { waitUntil } from '../../../../../support/wait-until.ts';
import { folderForAllTests } from '../../../../../support/test-folder.ts';

const ring = 'site=192.0.2.11\nsite=192.0.2.12\narbitrator=192.0.2.13\nticket="ticket-a"\n';

/** The program, but for what completion asks, only says with which words it was called. */
const posix = `geo() { if [ "$1" = __complete ]; then command geo "$@"; else echo "CALLED<$*>"; fi; }`;

const shells = [
  {
    shell: 'bash --norc --noprofile -i',
    setUp: ['source <(geo completion bash)', posix, 'echo READY$((1 + 1))'],
  },
  {
    shell: 'zsh -f -i',
    setUp: [
      'autoload -U compinit; compinit -u -D',
      'source <(geo completion zsh)',
      posix,
      'echo READY$((1 + 1))',
    ],
  },
  {
    shell: 'fish --no-config -i',
    setUp: [
      'geo completion fish | source',
      'function geo; if test "$argv[1]" = __complete; command geo $argv; else; echo "CALLED<$argv>"; end; end',
      'echo READY(math 1 + 1)',
    ],
  },
];

describeWith(['linux', 'geobooth-build', 'shells'], 'completion', () => {
  const folder = folderForAllTests('completion');
  beforeAll(() => {
    writeFileSync(join(folder.path, 'ring.conf'), ring);
  });

  test.each(shells)('in $shell', async ({ shell, setUp }) => {
    const terminal = spawn('script', ['-qec', shell, '/dev/null'], {
      stdio: ['pipe', 'pipe', 'ignore'],
      cwd: folder.path,
      env: {
        ...process.env,
        PATH: `${distDirectory}:${process.env['PATH'] ?? ''}`,
        HOME: folder.path,
        TERM: 'xterm',
      },
    });
    const ended = new Promise((resolve) => terminal.once('close', resolve));
    let shown = '';
    terminal.stdout.on('data', (chunk: Buffer) => (shown += chunk.toString('utf8')));
    const wait = { timeoutMs: 40_000, everyMs: 50 };
    try {
      for (const line of setUp) terminal.stdin.write(`${line}\n`);
      await waitUntil('the shell', () => shown.includes('READY2'), wait);
      terminal.stdin.write('geo booth tick\tgran\t-c ./ring.conf tic\t192.0.2.12\n');
      const called = await waitUntil('the line', () => /CALLED<(booth.*)>/.exec(shown), wait);
      expect(called[1]).toBe('booth ticket grant -c ./ring.conf ticket-a 192.0.2.12');
    } finally {
      terminal.stdin.end('exit\n');
      terminal.kill();
      await ended;
    }
  });
});
