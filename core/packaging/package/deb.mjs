// The .deb: Debian's booth makes room for it, while booth-pacemaker, pcs and crmsh stay.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { DESCRIPTION, MAINTAINER, SUMMARY } from './about.mjs';

/** Node stays as it was released, so that its checksum can be compared, and no other program runs with it. */
const accepted = ['embedded-library', 'unstripped-binary-or-object']
  .concat('custom-library-search-path')
  .concat('wrong-path-for-interpreter', 'missing-dep-for-interpreter')
  .map((tag) => `geobooth: ${tag} *\n`)
  .join('');

const texts = ({ version, epoch }) => {
  const date = new Date(epoch * 1000).toUTCString().replace('GMT', '+0000');
  const entry = `geobooth (${version}) unstable; urgency=medium

  * What changed: CHANGELOG.md in the sources.

 -- ${MAINTAINER}  ${date}
`;
  return {
    '/usr/share/doc/geobooth/changelog.gz': gzipSync(entry, { level: 9 }),
    '/usr/share/lintian/overrides/geobooth': accepted,
  };
};

const control = ({ version, arch }, sizeBytes) => `Package: geobooth
Version: ${version}
Architecture: ${arch}
Maintainer: ${MAINTAINER}
Installed-Size: ${Math.ceil(sizeBytes / 1024)}
Depends: ${arch === 'all' ? 'nodejs (>= 20)' : 'libc6 (>= 2.28), libgcc-s1, libstdc++6 (>= 9)'}, passwd
Suggests: pacemaker, resource-agents
Provides: booth
Conflicts: booth
Replaces: booth
Section: admin
Priority: optional
Description: ${SUMMARY}
${DESCRIPTION.map((line) => ` ${line}\n`).join('')}`;

const scripts = {
  postinst: `if [ "$1" = configure ]; then /usr/libexec/geobooth/package-event installed "$2"; fi`,
  prerm: `if [ "$1" = remove ]; then /usr/libexec/geobooth/package-event leaving; fi`,
  postrm: `if [ "$1" = remove ] && [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
# Only dead links: booth may have taken the place of this package, and its unit has the same name.
if [ "$1" = purge ]; then
  for link in /etc/systemd/system/*.wants/booth@*.service /etc/systemd/system/*.wants/geobooth-host.service; do
    if [ -L "$link" ] && [ ! -e "$link" ]; then rm -f "$link"; fi
  done
fi`,
};

function pack(about, { sizeBytes, run }) {
  const { tree, out, version, arch, isQuick } = about;
  const folder = join(tree, 'DEBIAN');
  mkdirSync(folder);
  writeFileSync(join(folder, 'control'), control(about, sizeBytes));
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(folder, name), `#!/bin/sh\nset -e\n${text}\n`, { mode: 0o755 });
  const compression = isQuick ? ['-Znone'] : ['-Zxz', '-z6'];
  const place = join(out, `geobooth_${version}_${arch}.deb`);
  run('dpkg-deb', ['--root-owner-group', ...compression, '--build', tree, place]);
  return place;
}

export const deb = { texts, pack };
