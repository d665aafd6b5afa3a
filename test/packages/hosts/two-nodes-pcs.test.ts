/** A ring that pcs has set up. two-nodes.test.ts has the maintenance that does not depend on the tool. */
import { test } from 'vitest';
import { askPassiveNode, exportAndAdopt, typeChapter, upgrade } from './two-node-sites.ts';

test('the commands of the Red Hat chapter start the service at site 1', () => typeChapter('pcs'));
test('commands on the passive node report the state of its site', () => askPassiveNode('pcs'));
test('the package is upgraded on all hosts', () => upgrade('pcs'));
test('the running ring is exported and adopted without a stop', exportAndAdopt);
