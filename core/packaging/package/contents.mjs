// What the packages install, for both formats: each place with its file, link or text.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

/** Programs find their code, agents and Node beside them; no program elsewhere uses this Node. */
export const HOME = '/usr/libexec/geobooth';
/** Built beside the programs, for developers only. */
const tools = ['demo', 'bench', 'sim', 'explore', 'fuzz'];
const modulesText = 'licenses-of-modules.txt';

export const filesIn = (folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1))
    .sort();

/**
 * `dist`: a build; `runtime`: the folder of the Node to pack, or null for that of the distribution; `run`: runs a program of the build, and
 * gives its output; `texts`: what a format has of its own.
 */
export function contents({ dist, runtime, run, format, texts }) {
  const isDeb = format === 'deb';
  const places = new Map(Object.entries(texts).map(([place, text]) => [place, { text }]));
  const file = (place, from) => places.set(place, { from });
  const link = (place, to) => places.set(place, { link: to });

  if (runtime === null) link(`${HOME}/node`, '../../bin/node');
  else
    for (const name of filesIn(runtime).filter((one) => one !== 'LICENSE'))
      file(`${HOME}/${name}`, join(runtime, name));
  file(`${HOME}/package-event`, 'core/packaging/package/package-event.sh');
  for (const name of filesIn(dist)) {
    const [folder] = name.split('/');
    if ([...tools, modulesText, '.npmignore'].includes(folder.replace(/\.map$/, ''))) continue;
    const text = () => readFileSync(join(dist, name));
    if (folder === 'units')
      for (const [unit, unitText] of unitsOf(name.slice(6), text().toString(), { dist, isDeb }))
        places.set(`/usr/lib/systemd/system/${unit}`, { text: unitText });
    else if (folder === 'man')
      places.set(`/usr/share/${name}.gz`, { text: gzipSync(text(), { level: 9 }) });
    else places.set(`${HOME}/${name}`, { text: withOwnNode(text()), mode: modeOf(name) });
  }
  for (const name of ['geo', 'boothd', 'booth', 'geostore', 'booth-keygen', 'geobooth-arbitrator'])
    link(`/usr/sbin/${name}`, `../libexec/geobooth/${name}`);

  link('/usr/lib/ocf/resource.d/geobooth', '../../../libexec/geobooth/agents');
  // Debian has these agents in a package of its own, which stays; elsewhere they go with booth's.
  if (!isDeb) {
    link('/usr/lib/ocf/resource.d/pacemaker/booth-site', '../geobooth/booth-site');
    file('/usr/lib/ocf/resource.d/booth/geostore', 'site/geo-attribute/geostore');
    file('/usr/lib/ocf/lib/booth/geo_attr.sh', 'site/geo-attribute/geo_attr.sh');
  }
  link('/usr/share/booth/service-runnable', '../../libexec/geobooth/handlers/service-runnable');
  link('/usr/share/geobooth/alerts', '../../libexec/geobooth/alerts');
  link('/usr/share/geobooth/monitoring', '../../libexec/geobooth/monitoring');
  file('/usr/share/geobooth/ring.schema.json', 'docs/ring.schema.json');
  for (const name of filesIn('docs/examples'))
    file(`/usr/share/geobooth/examples/${name}`, `docs/examples/${name}`);
  // Firewalls that were opened for booth stay open.
  places.set('/usr/lib/firewalld/services/booth.xml', { text: firewallService('booth', [9929]) });
  const ports = [9929, 19929];
  places.set('/usr/lib/firewalld/services/geobooth.xml', {
    text: firewallService('geobooth', ports),
  });
  const completions = {
    bash: '/usr/share/bash-completion/completions/geo',
    zsh: `/usr/share/zsh/${isDeb ? 'vendor-completions' : 'site-functions'}/_geo`,
    fish: '/usr/share/fish/vendor_completions.d/geo.fish',
  };
  for (const [shell, place] of Object.entries(completions))
    places.set(place, { text: run('geo', ['completion', shell]) });
  places.set('/usr/share/doc/geobooth/copyright', { text: copyright });
  const licences = [
    join(dist, modulesText),
    ...(runtime === null ? [] : [join(runtime, 'LICENSE')]),
  ];
  places.set('/usr/share/doc/geobooth/others.gz', {
    text: gzipSync(Buffer.concat(licences.map((path) => readFileSync(path))), {
      level: 9,
    }),
  });
  return [...places].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** The packaged unit of a ring prepares itself for an arbitrator. The RPM also has the unit of booth's arbitrator. */
function unitsOf(name, text, { dist, isDeb }) {
  if (name !== 'booth@.service') return [[name, text]];
  // The tests also pack release 0.1.0-first, which lacks this program.
  const prepare = existsSync(join(dist, 'geobooth-unit'))
    ? `ExecStartPre=+${HOME}/geobooth-unit %n %i\n`
    : '';
  const unit = text.replace(/^(?=ExecStart=)/m, prepare);
  const exclusive = 'Conflicts=booth@booth.service\nAfter=booth@booth.service\n';
  const arbitrator = unit.replaceAll('%i', 'booth').replace(/^(?=Wants=)/m, exclusive);
  return [[name, unit], ...(isDeb ? [] : [['booth-arbitrator.service', arbitrator]])];
}

const modeOf = (name) =>
  /^(?:[\w-]+|(?:agents|agent-tools|alerts|handlers)\/.*)$/.test(name) ? 0o755 : 0o644;

/** The host may have no Node, or an older one. Node's option in the first line stays. */
const withOwnNode = (text) =>
  Buffer.from(
    text.toString('latin1').replace(/^#!\/usr\/bin\/env (?:-S )?node/, `#!${HOME}/node`),
    'latin1',
  );

const firewallService = (name, [ring, ...http]) => `<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>${name}</short>
  <description>Members of a ring of ${name} decide over this port which site holds a ticket.</description>
  <port protocol="udp" port="${ring}"/>
${[ring, ...http].map((port) => `  <port protocol="tcp" port="${port}"/>\n`).join('')}</service>
`;

const copyright = `Copyright: the authors of geobooth.
License: Apache License, Version 2.0; on Debian in /usr/share/common-licenses/Apache-2.0,
elsewhere at https://www.apache.org/licenses/LICENSE-2.0.

The programs contain modules of others, and Node.js may come with them: others.gz has their licenses.
lib/libstdc++.so.6, if present, is part of GCC (https://gcc.gnu.org). Its license is the GNU General Public
License, version 3, with the GCC Runtime Library Exception; on Debian in /usr/share/common-licenses/GPL-3,
elsewhere at https://www.gnu.org/licenses/gpl-3.0.html.
`;
