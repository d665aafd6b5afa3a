# Functions for resource agents that keep a geo attribute of a ticket, with the same names and parameters as those of
# booth's library. The attribute and its value come from the ticket's line "attr-prereq = auto NAME eq VALUE".
# An agent may define get_site_name to choose the site; by default it is the other one.

: "${OCF_RESKEY_booth_config:=/etc/booth/booth.conf}"

geo_attr_meta_data() {
    cat <<'XML'
    <parameter name="booth_ticket">
      <longdesc lang="en">The ticket whose geo attribute is set. Without it, no attribute is set.</longdesc>
      <shortdesc lang="en">Ticket</shortdesc>
      <content type="string" default=""/>
    </parameter>
    <parameter name="booth_config">
      <longdesc lang="en">The path of the ring's configuration file.</longdesc>
      <shortdesc lang="en">Configuration of the ring</shortdesc>
      <content type="string" default="/etc/booth/booth.conf"/>
    </parameter>
    <parameter name="geo_attribute">
      <longdesc lang="en">The attribute, if the ticket has several prerequisites. By default, the first one is used.</longdesc>
      <shortdesc lang="en">Geo attribute</shortdesc>
      <content type="string" default=""/>
    </parameter>
XML
}

# Prints "NAME VALUE", or nothing if the ticket has no such prerequisite.
geo_attr_get_attr() {
    tr -d '"\r' <"$OCF_RESKEY_booth_config" | sed 's/=/ /' | while read -r key kind name operator value _; do
        [ "$key" != ticket ] || ticket=$kind
        [ "${ticket:-} $key $kind $operator" = "$OCF_RESKEY_booth_ticket attr-prereq auto eq" ] || continue
        [ "${OCF_RESKEY_geo_attribute:-$name}" = "$name" ] || continue
        echo "$name $value"
        break
    done
}

geo_attr_store() {
    geo_attr_site=other
    if command -v get_site_name >/dev/null; then geo_attr_site=$(get_site_name); fi
    geo_attr_verb=$1
    shift
    geostore "$geo_attr_verb" -c "$OCF_RESKEY_booth_config" -t "$OCF_RESKEY_booth_ticket" -s "$geo_attr_site" "$@"
}

# Deletes the attribute if the argument is 0, and sets it otherwise.
geo_attr_geo_attr() {
    geo_attr_pair=$(geo_attr_get_attr)
    if [ "$1" = 0 ]; then
        geo_attr_store delete "${geo_attr_pair% *}" >/dev/null 2>&1
    else
        geo_attr_store set "${geo_attr_pair% *}" "${geo_attr_pair#* }"
    fi
}

geo_attr_read_attr() {
    geo_attr_pair=$(geo_attr_get_attr)
    geo_attr_store get "${geo_attr_pair% *}"
}

geo_attr_validate_all() {
    [ -z "${OCF_RESKEY_booth_ticket:-}" ] || [ -n "$(geo_attr_get_attr)" ] || {
        echo "${OCF_EXIT_REASON_PREFIX:-ocf-exit-reason:}$OCF_RESKEY_booth_config has no ticket $OCF_RESKEY_booth_ticket with a line \"attr-prereq = auto NAME eq VALUE\"" >&2
        return 1
    }
}
