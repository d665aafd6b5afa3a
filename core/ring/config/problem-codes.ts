/**
 * The table of all codes of configuration problems. The manual is generated from it. Codes never change, because
 * scripts may match them.
 */
export const configCodes = {
  'config-too-large':
    'The file is larger than 1 MiB. Differs from booth: booth reads files of any size.',
  'config-binary':
    'The file contains a NUL byte: it is not a text file. Differs from booth: booth ends the line there.',
  'config-other-file': 'The file is of another program, such as corosync.conf or a CIB.',
  'config-byte-order-mark': 'The file starts with a byte-order mark; save it as UTF-8 without one.',
  'config-not-utf8': 'A value is not UTF-8. Differs from booth: booth accepts any bytes.',
  'config-line-too-long':
    'The line is longer than 1023 bytes, and booth reads the rest as a new line.',
  'config-carriage-return': 'A carriage return without a newline does not end a line.',
  'config-no-key':
    'The line does not start with a key. A line is `key = value`, `# comment` or empty.',
  'config-no-equals': 'The `=` after the key is missing.',
  'config-no-value': 'The value after the `=` is missing. Write an empty value as "".',
  'config-unterminated-quote': 'The closing quote is missing. There is no escape character.',
  'config-surplus-text': 'Only a comment may follow a quoted value.',
  'config-too-long': 'The key or value is too long: at most 64 bytes, for some values fewer.',
  'config-unknown-key': 'booth.conf has no such key. Keys are case-sensitive.',
  'config-key-outside-ticket': 'A key of a ticket is above the first ticket line.',
  'config-hash-in-value':
    'A # in an unquoted value is part of the value and does not start a comment.',
  'config-repeated-key': 'The key is set twice; the later line counts.',
  'config-transport-repeated': 'Only one transport line is allowed.',
  'config-transport-unknown':
    'The transport must be UDP. Differs from booth: SCTP is refused; booth accepts the word, but cannot run with it.',
  'config-port-zero':
    'The port is 0 or not a number. Differs from booth: booth uses port 0 and then cannot send.',
  'config-port-after-members':
    'No member is listed after the port line, so the port applies to no member.',
  'config-number-lenient':
    'The value is not a plain number: booth reads only the leading digits, and only 16 bits of a port.',
  'config-number-range':
    'The number does not fit into 32 bits. Differs from booth: booth reads it as another number.',
  'config-name-invalid':
    'The configuration name is too long, empty or contains a /. Differs from booth: / is refused, because the name is used in file names.',
  'config-maxtimeskew-range':
    'maxtimeskew must be at least 1. Differs from booth: booth accepts 0 and then refuses every client.',
  'config-key-no-effect':
    'The key is accepted but has no effect, neither in booth nor in geobooth.',
  'config-authfile-disabled':
    'enable-authfile cannot switch off authentication while authfile is set.',
  'config-members-none':
    'The file lists no member. Differs from booth: booth fails later, with an assertion.',
  'config-members-too-many': 'At most 16 sites and arbitrators are allowed.',
  'config-members-even':
    'The number of members is even: if the ring splits into two halves, neither has a majority.',
  'config-members-no-site': 'There are only arbitrators, so no member can hold a ticket.',
  'config-address-invalid': 'The member is neither an IP address nor a host name that resolves.',
  'config-address-zone-lost': 'The zone of an IPv6 address (%eth0) is ignored.',
  'config-address-unusual':
    'An IPv4 address has leading zeros, or fewer than four numbers, and means another one than it seems.',
  'config-host-name':
    'The member is named by a host name: without a name server the daemon does not start. Write the address.',
  'config-member-repeated':
    'Two members have the same address, or addresses that give the same member id.',
  'config-ticket-name-invalid': 'A ticket name has 1 to 63 letters, digits, - or /.',
  'config-ticket-name-long':
    "The ticket name is longer than 62 bytes, which booth's command line cannot handle.",
  'config-ticket-repeated': 'The ticket is defined twice.',
  'config-duration-invalid':
    'A duration is a number of seconds (30), or of milliseconds (1500ms) without a space.',
  'config-duration-range':
    'The duration is too short or too long. Differs from booth: more than 2147483 s is refused; booth reads it as another number.',
  'config-retries-range':
    'retries must be an integer from 3 to 100. Differs from booth: numbers beyond 32 bits are refused, too; booth may read them as a valid number.',
  'config-weights-invalid':
    'weights must be a list of integers. Differs from booth: 08 is refused; booth reads it as 0 and 8.',
  'config-weights-unused':
    'booth ignores weights. In geobooth the site with the higher weight is the first to stand for election.',
  'config-prerequisite-invalid': 'attr-prereq must have the form auto|manual NAME eq|ne VALUE.',
  'config-prerequisite-surplus': 'Words after the value of an attr-prereq are ignored.',
  'config-handler-arguments': 'before-acquire-handler takes at most 14 arguments.',
  'config-handler-empty': 'before-acquire-handler is empty, which means no handler.',
  'config-mode-unknown': 'The mode is unknown. Every mode but manual means automatic.',
  'config-retry-rule':
    'timeout * (retries + 1) must be less than renewal-freq. Differs from booth: the product may exceed 32 bits.',
  'config-renewal-not-before-expiry': 'The lease expires before it is renewed.',
  'config-defaults-ignored': 'The key has no effect in __defaults__: tickets do not inherit it.',
  'config-defaults-late': '__defaults__ applies only to the tickets below it.',
  'config-lease-unit':
    'The lease is too long: at most 4294 s are possible while any duration in the file is not a whole number of seconds, because the ring then counts in milliseconds. Differs from booth: booth sends a shorter lease without an error.',
  'config-more-problems': 'There are more than 1000 problems; only the first 1000 are shown.',
  'config-missing': 'The configuration file does not exist.',
  'config-unreadable': 'The configuration file cannot be read.',
  'config-not-regular': 'The configuration file is a folder, pipe, socket or device.',
  'prefer-stray':
    'A prefer line of NAME.local.conf names a ticket or a site that booth.conf does not have.',
  'failover-sites-stray':
    'A failover-sites line of NAME.local.conf names a ticket or a site that booth.conf does not have.',
  'handler-dry-run-stray':
    'A handler-dry-run line of NAME.local.conf names a ticket that booth.conf does not have.',
  'local-setting-invalid': 'A setting in NAME.local.conf, or its flag, has an invalid value.',
  'authfile-missing': 'The file with the shared key does not exist.',
  'authfile-unreadable': 'The file with the shared key cannot be read.',
  'authfile-not-regular': 'The file with the shared key is a folder, pipe, socket or device.',
  'authfile-exposed': 'The file with the shared key is readable by its group or by others.',
  'authfile-too-large': 'The file with the shared key is too large for a key.',
  'authfile-byte-order-mark':
    'The shared key begins with a byte-order mark, which members with another copy of the file lack.',
  'self-not-found': 'No local address belongs to a member of the ring.',
  'member-unknown': 'The given name or address is not a member of the ring.',
  'member-other-ambiguous': '`other` works only if the ring has exactly one other site.',
} as const satisfies Record<string, string>;

export type ConfigCode = keyof typeof configCodes;
