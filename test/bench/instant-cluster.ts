// A crm_ticket that does as little as it can: a file holds what a ticket is, and costs no flush.
import { chmod, writeFile } from 'node:fs/promises';

export async function writeInstantCluster(program: string, folder: string): Promise<void> {
  const script = `#!/bin/sh
while [ $# -gt 0 ]; do
  case $1 in
    -t) ticket=$2; shift ;;
    -g) granted=true ;;
    -r) granted=false ;;
    -q) query=yes ;;
    --force) force=yes ;;
    -S) name=$2; shift ;;
    --attr-value=*) more="$more $name='\${1#*=}'" ;;
    -v*) more="$more $name='\${1#-v}'" ;;
  esac
  shift
done
cd '${folder}' || exit 1
if [ -z "$query" ]; then
  [ -n "$force" ] || exit 4
  echo "<ticket_state id='$ticket' granted='\${granted:-true}'$more/>" >"$ticket"
  exit
fi
[ -z "$ticket" ] || [ -e "$ticket" ] || exit 105
printf 'State XML:\n\n'
[ -z "$ticket" ] || exec cat "$ticket"
echo '<tickets>'
cat -- * 2>/dev/null
echo '</tickets>'
`;
  await writeFile(program, script);
  await chmod(program, 0o755);
}
