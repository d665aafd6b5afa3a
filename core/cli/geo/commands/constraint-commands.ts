/** The commands `geo constraint …`. */
import { cibFlags, editFlags, type Command } from '../../terminal/command.ts';

const showFlags = [...cibFlags, '--output-format'] as const;
const constraints = () => import('../constraint/constraint-show.ts');
/** `cmd` prints the commands that create the listed constraints. */
const formats = ['text', 'json', 'cmd'];

const change = () => import('../constraint/constraint-change.ts');
const locating = () => import('../constraint/constraint-location.ts');

const setTakes =
  '<resource>... [<option>=<value>...] [set <resource>...]... [setoptions <option>=<value>...]';

/** Options of commands that change constraints, or list them if there are no arguments. */
const listingFlags = [...editFlags, '--full'] as const;

export const constraintCommands: readonly Command[] = [
  {
    name: 'constraint location config|constraint location show',
    takes: '[resources [<resource>...] | nodes [<node>...]]',
    does: 'list location constraints',
    flags: [...showFlags, '--full'],
    formats,
    example: 'constraint location config --full',
    run: async (...call) => (await constraints()).constraintShow(...call),
  },
  {
    name: 'constraint order config|constraint order show|constraint colocation config|constraint colocation show|constraint ticket config|constraint ticket show',
    takes: '',
    does: 'list order, colocation or ticket constraints',
    flags: [...showFlags, '--full'],
    formats,
    example: 'constraint order config --full',
    run: async (...call) => (await constraints()).constraintShow(...call),
  },
  {
    name: 'constraint config|constraint|constraint list|constraint show',
    takes: '',
    does: 'list all constraints; --full shows their ids',
    flags: [...showFlags, '--full'],
    formats,
    example: 'constraint --full',
    run: async (...call) => (await constraints()).constraintShow(...call),
  },
  {
    name: 'constraint ref',
    takes: '<resource>...',
    does: 'list the constraints that name a resource',
    flags: showFlags,
    example: 'constraint ref web-group',
    run: async (...call) => (await constraints()).constraintReferences(...call),
  },
  {
    name: 'constraint ticket',
    takes: '',
    does: 'list ticket constraints',
    flags: [...showFlags, '--full'],
    formats,
    example: 'constraint ticket --full',
    run: async (...call) => (await constraints()).constraintShow(...call),
  },
  {
    name: 'constraint colocation',
    takes: '',
    does: 'list colocation constraints',
    flags: [...showFlags, '--full'],
    formats,
    example: 'constraint colocation --full',
    run: async (...call) => (await constraints()).constraintShow(...call),
  },
  {
    name: 'constraint ticket add',
    takes: '<ticket> [<role>] <resource> [loss-policy=stop|demote|fence|freeze] [id=<new id>]',
    does: 'tie a resource to a ticket: it runs only at the site that holds the ticket',
    flags: editFlags,
    example: 'constraint ticket add ticket-a web-group',
    run: async (...call) => (await change()).ticketAdd(...call),
  },
  {
    name: 'constraint ticket set',
    takes:
      '<resource>... [role=<role>] [set <resource>...]... setoptions ticket=<ticket> [loss-policy=<policy>]',
    does: 'tie sets of resources to a ticket',
    flags: editFlags,
    example: 'constraint ticket set web db setoptions ticket=ticket-a loss-policy=stop',
    run: async (...call) => (await change()).ticketSet(...call),
  },
  {
    name: 'constraint ticket remove|constraint ticket delete',
    takes: '<ticket> <resource>',
    does: 'untie a resource from a ticket',
    flags: editFlags,
    example: 'constraint ticket remove ticket-a web-group',
    run: async (...call) => (await change()).ticketRemove(...call),
  },
  {
    name: 'constraint location add',
    takes: '<new id> <resource> <node> [score=]<score> [resource-discovery=<when>]',
    does: 'set the score of a node for a resource, in a constraint whose id you choose',
    flags: editFlags,
    example: 'constraint location add web-here web-group alpha score=100',
    run: async (...call) => (await locating()).locationAdd(...call),
  },
  {
    name: 'constraint location delete|constraint location remove',
    takes: '<constraint id>...',
    does: 'delete constraints by their ids',
    flags: editFlags,
    example: 'constraint location delete web-here',
    run: async (...call) => (await change()).constraintDelete(...call),
  },
  {
    name: 'constraint location',
    takes:
      '[<resource> prefers|avoids <node>[=<score>]... | <resource> rule [score=<score>] [role=<role>] <expression>]',
    does: 'set which nodes a resource prefers or avoids (regexp%PATTERN: all matching resources); without arguments, list location constraints',
    flags: listingFlags,
    formats,
    example: 'constraint location web-group prefers alpha=50',
    run: async (...call) => (await locating()).location(...call),
  },
  {
    name: 'constraint rule add',
    takes:
      '<constraint id> [id=<new id>] [role=<role>] [score=<score>|score-attribute=<attribute>] <expression>',
    does: 'add a rule to a location constraint',
    flags: editFlags,
    example: 'constraint rule add location-web score=50 pingd gt 100',
    run: async (...call) => (await locating()).ruleAdd(...call),
  },
  {
    name: 'constraint rule delete|constraint rule remove',
    takes: '<rule id>',
    does: 'delete a rule; a constraint without rules is deleted too',
    flags: editFlags,
    example: 'constraint rule delete location-web-rule',
    run: async (...call) => (await locating()).ruleDelete(...call),
  },
  {
    name: 'constraint order set',
    takes: setTakes,
    does: 'set the order in which sets of resources start',
    flags: editFlags,
    example: 'constraint order set ip web set mail setoptions kind=Optional',
    run: async (...call) => (await change()).orderSet(...call),
  },
  {
    name: 'constraint order remove|constraint order delete',
    takes: '<resource>...',
    does: 'remove resources from all order constraints',
    flags: editFlags,
    example: 'constraint order remove web',
    run: async (...call) => (await change()).orderRemove(...call),
  },
  {
    name: 'constraint order',
    takes: '[[<action>] <resource> then [<action>] <resource> [<option>=<value>...]]',
    does: 'set the order in which two resources start, stop, promote or demote; without arguments, list order constraints',
    flags: listingFlags,
    formats,
    example: 'constraint order web-ip then web-server kind=Mandatory',
    run: async (...call) => (await change()).orderAdd(...call),
  },
  {
    name: 'constraint colocation add',
    takes: '[<role>] <resource> with [<role>] <resource> [<score>] [<option>=<value>...]',
    does: 'place two resources on the same node, or, with a negative score, on different nodes',
    flags: editFlags,
    example: 'constraint colocation add web with web-ip INFINITY',
    run: async (...call) => (await change()).colocationAdd(...call),
  },
  {
    name: 'constraint colocation set',
    takes: setTakes,
    does: 'place sets of resources on the same node',
    flags: editFlags,
    example: 'constraint colocation set ip web setoptions score=100',
    run: async (...call) => (await change()).colocationSet(...call),
  },
  {
    name: 'constraint colocation remove|constraint colocation delete',
    takes: '<resource> [<resource>]',
    does: 'delete the colocations of two resources, or all colocations of one resource',
    flags: editFlags,
    example: 'constraint colocation remove web web-ip',
    run: async (...call) => (await change()).colocationRemove(...call),
  },
  {
    name: 'constraint delete|constraint remove',
    takes: '<constraint id>...',
    does: 'delete constraints or rules by their ids',
    flags: editFlags,
    example: 'constraint delete ticket-ticket-a-web-group',
    run: async (...call) => (await change()).constraintDelete(...call),
  },
];
