// The container image of the arbitrator, as an archive for "docker load" and "podman load". It needs no container engine.
// It has the same Node as the packages, and is started as the Containerfile says.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { HOME } from './contents.mjs';
import { sha256Of } from './tools.mjs';

const FOLDER = 'core/packaging/container';
const RELEASE = 'trixie';
/** `flock` locks the journal, and `install` copies a key out of a secret of Kubernetes. */
const PACKAGES = 'base-files,libgcc-s1,libstdc++6,util-linux,coreutils';
const UNUSED = ['dev', 'var/cache', 'var/lib/apt', 'var/log', 'usr/share/man', 'usr/share/info'];
const SECOND_NS = 1e9;

/** Debian's files, which are downloaded once. Delete the folder to get their updates. */
function baseFor(arch, run) {
  const place = resolve('node_modules/.cache/geobooth-image', `${RELEASE}-base-${arch}`);
  if (existsSync(place)) return place;
  const making = `${place}.new`;
  rmSync(making, { recursive: true, force: true });
  mkdirSync(making, { recursive: true });
  const mode = process.getuid() === 0 ? 'root' : 'chrootless';
  const options = ['--quiet', `--mode=${mode}`, '--variant=extract'];
  run('mmdebstrap', [...options, `--arch=${arch}`, `--include=${PACKAGES}`, RELEASE, making]);
  // /etc/apt names the mirror of the build machine.
  for (const name of [...UNUSED, 'usr/share/locale', 'etc/apt', 'etc/resolv.conf', 'etc/hostname'])
    rmSync(join(making, name), { recursive: true, force: true });
  for (const name of ['dev', 'proc']) mkdirSync(join(making, name), { recursive: true });
  renameSync(making, place);
  return place;
}

/** The settings are read from the Containerfile, so that both ways give the same container. */
function settings() {
  const text = readFileSync(join(FOLDER, 'Containerfile'), 'utf8');
  const valueOf = (word) => new RegExp(`^${word} (.*)$`, 'm').exec(text)[1];
  const setOf = (word) =>
    Object.fromEntries(
      valueOf(word)
        .split(' ')
        .map((name) => [name, {}]),
    );
  const health = valueOf('HEALTHCHECK');
  const spanOf = (name) => new RegExp(`--${name}=(\\d+)s`).exec(health)[1] * SECOND_NS;
  return {
    User: valueOf('USER'),
    Env: ['PATH=/usr/bin'],
    Entrypoint: JSON.parse(valueOf('ENTRYPOINT')),
    Cmd: JSON.parse(valueOf('CMD')),
    Volumes: setOf('VOLUME'),
    ExposedPorts: setOf('EXPOSE'),
    Healthcheck: {
      Test: ['CMD', ...JSON.parse(health.slice(health.indexOf('[')))],
      Interval: spanOf('interval'),
      Timeout: spanOf('timeout'),
      StartPeriod: spanOf('start-period'),
    },
  };
}

function plantProgram(tree, dist) {
  const isNeeded = (name) =>
    /^(?:geobooth-arbitrator|page|package\.json|licenses-of-modules\.txt|.*\.cjs)(?:\.map)?$/.test(
      name,
    );
  for (const name of readdirSync(dist).filter(isNeeded))
    cpSync(join(dist, name), join(tree, HOME, name), { recursive: true });
  cpSync(join(FOLDER, 'health.cjs'), join(tree, HOME, 'health.cjs'));
}

function plantNode(tree, runtime) {
  cpSync(runtime, join(tree, HOME), { recursive: true });
  mkdirSync(join(tree, 'usr/bin'));
  symlinkSync(`${HOME}/node`, join(tree, 'usr/bin/node'));
}

/** Returns the path of the archive. */
export function packImage({ arch, runtime, tree, out, epoch, version, isQuick }, { dist, run }) {
  const config = settings();
  const [user, group] = config.User.split(':');
  const [node, program, own, parts] = ['node', 'program', 'own', 'parts'].map((name) =>
    join(tree, name),
  );
  const writable = ['etc/booth', 'var/lib/geobooth'];
  rmSync(tree, { recursive: true, force: true });
  for (const folder of [parts, ...writable.map((name) => join(own, name))])
    mkdirSync(folder, { recursive: true });
  plantNode(node, runtime);
  plantProgram(program, dist);
  const tar = (file, ...args) =>
    run('tar', ['-cf', file, '--sort=name', `--mtime=@${epoch}`, '--numeric-owner', ...args]);
  const ofRoot = ['--owner=0', '--group=0', '--mode=ug-s,a+rX'];
  const layers = {
    'base.tar': [...ofRoot, '-C', baseFor(arch, run), '.'],
    'node.tar': [...ofRoot, '-C', node, '.'],
    'program.tar': [...ofRoot, '-C', program, '.'],
    'folders.tar': [`--owner=${user}`, `--group=${group}`, '--mode=700', '-C', own, ...writable],
  };
  for (const [name, args] of Object.entries(layers)) tar(join(parts, name), ...args);
  const Layers = Object.keys(layers);
  const description = {
    architecture: arch,
    os: 'linux',
    created: new Date(epoch * 1000).toISOString(),
    config,
    rootfs: {
      type: 'layers',
      diff_ids: Layers.map((name) => `sha256:${sha256Of(join(parts, name))}`),
    },
  };
  const RepoTags = ['latest', version.replace('+', '-')].map((tag) => `geobooth-arbitrator:${tag}`);
  writeFileSync(join(parts, 'config.json'), JSON.stringify(description));
  writeFileSync(
    join(parts, 'manifest.json'),
    JSON.stringify([{ Config: 'config.json', RepoTags, Layers }]),
  );
  const place = join(out, `geobooth-arbitrator_${version}_${arch}.tar${isQuick ? '' : '.gz'}`);
  tar(place, '--auto-compress', ...ofRoot, '-C', parts, ...readdirSync(parts).sort());
  return place;
}
