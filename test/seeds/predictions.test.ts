/** Replays each seed that has given a wrong prediction of a failover. */
import { expect, test } from 'vitest';
import { tryPrediction } from '../simulation/predictions/try-prediction.ts';

test.each([
  [6, 'a voter still waits for a site that may have a forgotten lease'],
  [91, 'the queried member has missed a change of the holder'],
  [133, 'a voter can send but not receive'],
  [250, 'a voter has a different member list'],
  [289, 'the link to a voter works in one direction only'],
  [1061, 'a member that may not vote knows of a longer wait'],
  [1272, 'a member that abstains knows of a longer wait'],
  [2041, 'two sites split the votes'],
  [2070, 'the holder has just revoked the ticket'],
  [2195, 'a site counts a member that the others do not know'],
  [2299, 'the holder has restarted and lost its lease'],
  [3083, 'the holder has lost its journal'],
  [3086, 'three sites split the votes'],
  [10_237, 'the queried member has missed a revoke'],
  [10_677, 'the queried member has no report from the holder'],
  [10_882, 'the members are changing'],
  [11_474, 'a member will assume a forgotten lease when its abstention ends'],
  [11_960, 'the queried member has rebooted with an old journal'],
  [30_283, 'a site that lacks a resource has no report of the dead holder'],
  [30_679, 'the other site has been stopping the service for half an hour'],
  [30_837, 'the other site is still stopping the service after a pause'],
  [30_904, 'the other site is still stopping the service after a partition'],
  [40_154, 'two sites have exchanged reports, but no datagram'],
  [40_556, 'a voter has removed the site, and then undoes that'],
  [40_877, 'the site is still stopping after it was suspended'],
  [52_458, 'votes take longer than an election'],
  [53_209, 'a site with more resources than the holder cannot run them'],
  [53_730, 'a new site does not know the former members'],
  [70_875, 'the voters have removed the site, but the queried member has not'],
  [71_121, 'a third site is still stopping, and can send but not receive'],
  [71_860, 'a third site is still stopping after a failed stop'],
  [80_166, 'a site that is cut off from itself still has its own report'],
  [82_040, 'a pending grant wins the election, and waits for the dead holder'],
  [1_229_507, 'a site that is not ready is cut off from the one that is'],
])('regression seed %i gives no wrong prediction: %s', async (seed) => {
  expect(await tryPrediction(seed)).not.toMatchObject({ kind: 'wrong' });
});
