/**
 * The scripts that make bash, zsh and fish complete command lines of geo. They call `geo __complete`, which prints a
 * word and its help on each line, with a tab between; for `:files` the shell adds file names.
 */

/** Bash splits words at `=` and `:` too, so the script splits the line itself, and shortens the answers to match. */
const bash = `# Completion of geo for bash: source <(geo completion bash)
_geo() {
  local line=\${COMP_LINE:0:COMP_POINT} word
  local -a words
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  local current=\${words[\${#words[@]}-1]}
  local there=\${current%"\${current##*[=:]}"}
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    if [[ $word == :files ]]; then
      compopt -o filenames 2>/dev/null
      while IFS= read -r word; do COMPREPLY+=("$word"); done \\
        < <(compgen -f -- "\${current#"$there"}")
    else
      COMPREPLY+=("\${word#"$there"}")
    fi
  done < <("\${words[0]}" __complete "\${words[@]:1}" 2>/dev/null)
  [[ \${#COMPREPLY[@]} == 1 && \${COMPREPLY[0]} == *= ]] && compopt -o nospace 2>/dev/null
  return 0
}
complete -F _geo geo
`;

const zsh = `#compdef geo
# Completion of geo for zsh: source <(geo completion zsh), or save it as _geo in a folder of $fpath
_geo() {
  local line word
  local -a plain open shown
  for line in "\${(@f)$("\${words[1]}" __complete "\${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    word=\${line%%$'\\t'*}
    case $word in
      '') ;;
      :files) _files ;;
      *=) open+=("$word") ;;
      *) plain+=("$word"); shown+=("\${line/$'\\t'/  }") ;;
    esac
  done
  (( \${#plain} )) && compadd -l -d shown -a plain
  (( \${#open} )) && compadd -S '' -a open
  return 0
}
if [[ \${funcstack[1]} == _geo ]]; then _geo "$@"; else compdef _geo geo; fi
`;

const fish = `# Completion of geo for fish: geo completion fish | source
function __geo_complete
    set -l words (commandline -opc)
    set -l program $words[1]
    set -e words[1]
    set -l current (commandline -ct)
    for line in ($program __complete $words "$current" 2>/dev/null)
        if test "$line" = :files
            __fish_complete_path "$current"
        else
            printf '%s\\n' $line
        end
    end
end
complete -c geo -f -a '(__geo_complete)'
`;

export const shellScripts = { bash, zsh, fish } as const;

export type ShellName = keyof typeof shellScripts;

export const isShellName = (name: string): name is ShellName => Object.hasOwn(shellScripts, name);
