/** Defines the commands `geo host …` and `geo token …`, by which hosts trust each other. */
import { ringFlags, type Command } from '../../terminal/command.ts';

export const hostCommands: readonly Command[] = [
  {
    name: 'host auth|cluster auth',
    takes: '<node>...',
    does: 'trust hosts: store the certificate and a token of each; write NODE, NODE:PORT, or NODE addr=ADDRESS[:PORT]',
    flags: [
      '--config',
      '--name',
      '--output-format',
      '--request-timeout',
      '--known-hosts',
      '--user',
      '--token',
      '--fingerprint',
      '--password',
    ],
    example: 'host auth site-b addr=192.0.2.12:19929',
    run: async (...call) => (await import('../host-trust/host-auth.ts')).hostAuth(...call),
  },
  {
    name: 'host deauth',
    takes: '[<node>...]',
    does: 'stop trusting hosts; without a name: all hosts',
    flags: ['--output-format', '--request-timeout', '--known-hosts'],
    example: 'host deauth 192.0.2.12',
    run: async (...call) => (await import('../host-trust/host-auth.ts')).hostDeauth(...call),
  },
  {
    name: 'host serve',
    takes: '',
    does: 'answer other hosts while no daemon of the ring runs here; stays in the foreground, for a service manager',
    flags: [...ringFlags, '--output-format', '--state-dir'],
    example: 'host serve',
    run: async (...call) => (await import('../host-trust/host-serve.ts')).hostServe(...call),
  },
  {
    name: 'token create',
    takes: '',
    does: 'create a token for another host and print it; it is never shown again',
    flags: [...ringFlags, '--output-format', '--state-dir', '--right', '--user', '--lifetime', '--no-force', '--ticket'],
    example: 'token create --right read --right key',
    run: async (...call) => (await import('../host-trust/token.ts')).createToken(...call),
  },
  {
    name: 'token list',
    takes: '',
    does: 'list the tokens without their secrets',
    flags: [...ringFlags, '--output-format', '--state-dir'],
    example: 'token list',
    run: async (...call) => (await import('../host-trust/token.ts')).listTokens(...call),
  },
  {
    name: 'token delete',
    takes: '<id>',
    does: 'delete a token; the daemon refuses it at once',
    flags: [...ringFlags, '--output-format', '--state-dir'],
    example: 'token delete Xk3v9QpLr2aB',
    run: async (...call) => (await import('../host-trust/token.ts')).deleteToken(...call),
  },
];
