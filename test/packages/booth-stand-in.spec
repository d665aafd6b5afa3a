# Packages with the names, files and dependencies of Fedora's booth 1.2, and the same effect on systemd when they are
# removed. The programs are those of Debian's booth, which the test host has unpacked in /opt/booth.
%global __os_install_post %{nil}
%global _build_id_links none

Name: booth
Version: 1.2
Release: 2
Summary: Stand-in
License: none
AutoReqProv: no
Requires: booth-core, booth-site
%description
Stand-in

%package core
Summary: Stand-in
AutoReqProv: no
%description core
Stand-in

%package arbitrator
Summary: Stand-in
BuildArch: noarch
AutoReqProv: no
Requires: booth-core = 1.2-2
%description arbitrator
Stand-in

%package site
Summary: Stand-in
BuildArch: noarch
AutoReqProv: no
Requires: booth-core = 1.2-2
%description site
Stand-in

# What the host itself provides, but rpm does not know on Debian.
%package -n base
Summary: Stand-in
Provides: /bin/sh, /usr/sbin/useradd, /usr/bin/node, nodejs(engine) = 20.19.2
%description -n base
Stand-in

%install
cp -a /opt/booth/. %{buildroot}
find %{buildroot} ! -type d | grep -Ev '/(sbin|ocf|share/booth)/|booth(@|-arbitrator).service' | xargs rm
rm -f %{buildroot}/usr/lib/ocf/resource.d/booth/sharedrsc

%preun arbitrator
[ "$1" -gt 0 ] || systemctl disable --now booth-arbitrator.service || :

%files
%files -n base
%files core
/usr/sbin/booth*
%dir /etc/booth
%files arbitrator
/usr/lib/systemd/system/booth@.service
/usr/lib/systemd/system/booth-arbitrator.service
%files site
/usr/sbin/geostore
/usr/lib/ocf/resource.d/pacemaker/booth-site
/usr/lib/ocf/resource.d/booth
/usr/lib/ocf/lib/booth
/usr/share/booth
