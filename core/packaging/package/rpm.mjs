// The .rpm, built by rpmbuild, also on Debian. There booth is several packages.
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DESCRIPTION, MAINTAINER, SUMMARY } from './about.mjs';

const machines = { all: 'noarch', amd64: 'x86_64', arm64: 'aarch64' };
const replaced = ['booth', 'booth-core', 'booth-site', 'booth-arbitrator'];

/** The package nodejs has an epoch, so any version of it would satisfy "nodejs >= 20". */
const SYSTEM_NODE = 'nodejs(engine) >= 20, /usr/bin/node';
const LIBRARIES =
  'libc.so.6(GLIBC_2.28)(64bit) libstdc++.so.6(GLIBCXX_3.4.21)(64bit) libgcc_s.so.1()(64bit)';

/** conda-forge's Node comes with the C++ library of GCC. */
const licencesOf = (runtime) =>
  runtime === null
    ? ''
    : ` AND Unicode-3.0 AND Zlib AND blessing${existsSync(join(runtime, 'lib')) ? ' AND GPL-3.0-only WITH GCC-exception-3.1' : ''}`;
/** Nothing in the tree is changed, and nothing of this machine or hour goes into the package. */
const macros = {
  _build_id_links: 'none',
  _buildhost: 'geobooth',
  __os_install_post: '%{nil}',
  debug_package: '%{nil}',
  use_source_date_epoch_as_buildtime: '1',
  clamp_mtime_to_source_date_epoch: '1',
};

const spec = ({ version, arch, runtime, tree, epoch }, places, payload) => `${Object.entries({
  ...macros,
  _binary_payload: payload,
})
  .map(([name, value]) => `%global ${name} ${value}\n`)
  .join('')}
Name: geobooth
Version: ${version}
Release: 1
Summary: ${SUMMARY[0].toUpperCase()}${SUMMARY.slice(1)}
License: Apache-2.0 AND MIT AND BSD-3-Clause AND ISC${licencesOf(runtime)}
Group: System Environment/Daemons
Packager: ${MAINTAINER}
AutoReqProv: no
${arch === 'all' ? 'BuildArch: noarch' : ''}
Requires: ${arch === 'all' ? SYSTEM_NODE : LIBRARIES}
Requires(post): /usr/sbin/useradd
${replaced.map((name) => `Provides: ${name} = ${version}\nObsoletes: ${name} < 2\n`).join('')}Obsoletes: booth-test < 2

%description
${DESCRIPTION.join('\n')}

%install
cp -a ${tree}/. %{buildroot}

%post
/usr/libexec/geobooth/package-event installed "$([ "$1" -le 1 ] || echo earlier)"

%posttrans
/usr/libexec/geobooth/package-event settled

%preun
[ "$1" -gt 0 ] || /usr/libexec/geobooth/package-event leaving

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%files
%defattr(-,root,root,-)
${foldersOf(places)
  .map((folder) => `%dir ${folder}\n`)
  .join('')}${places.map((place) => `${kindOf(place)}${place}\n`).join('')}
%changelog
* ${dayOf(epoch)} ${MAINTAINER} - ${version}-1
- What changed: CHANGELOG.md in the sources.
`;

/** `Sun Dec 20 2026` */
const dayOf = (epoch) =>
  new Date(epoch * 1000).toUTCString().replace(/^(\w+), (\d+) (\w+) (\d+).*/, '$1 $3 $2 $4');

/** Those that no other package has: they go with this one. */
const foldersOf = (places) =>
  [...new Set(places.map(dirname))].filter((folder) => /\/(?:geobooth|booth)(?:\/|$)/.test(folder));

const kindOf = (place) => (/^\/usr\/share\/(?:doc|man)\//.test(place) ? '%doc ' : '');

function pack(about, { places, run }) {
  const { tree, out, version, arch, isQuick } = about;
  const file = `${tree}.spec`;
  writeFileSync(file, spec(about, places, isQuick ? 'w0.gzdio' : 'w6.xzdio'));
  const machine = machines[arch];
  const folders = ['_topdir', '_rpmdir'].flatMap((name) => ['--define', `${name} ${tree}.rpm`]);
  run('rpmbuild', [
    '--quiet',
    ...(arch === 'all' ? [] : ['--target', `${machine}-linux`]),
    ...folders,
    '-bb',
    file,
  ]);
  const place = join(out, `geobooth-${version}-1.${machine}.rpm`);
  renameSync(join(`${tree}.rpm`, machine, `geobooth-${version}-1.${machine}.rpm`), place);
  return place;
}

export const rpm = { texts: () => ({}), pack };
