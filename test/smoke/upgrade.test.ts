/** Upgrades real daemons of the last release. test/processes/upgrade.test.ts fails over between releases. */
import { needsOfHosts } from '../processes/service-ring.ts';
import { upgradeAndDowngrade } from '../processes/switch-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { testWith } from '../support/requirements.ts';

testWith(
  needsOfHosts,
  `a ring of ${LAST_RELEASE} is upgraded one member at a time, and downgraded, while the service runs`,
  () => upgradeAndDowngrade(LAST_RELEASE),
);
