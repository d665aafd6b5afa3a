/** What the commands of `core` do with DRBD. */
import { Check } from 'typebox/schema';
import { warning } from '../../../../core/base/problem.ts';
import { collected, notCollected, type BundlePart } from '../../../../core/host/bundle-part.ts';
import { otherRelease } from '../../../../core/operations/apply/send-task.ts';
import type { DataOperations } from '../../../../core/operations/data-kind.ts';
import { nestedPorts, runOperation } from '../../../../core/operations/runner.ts';
import { explainOutcome } from '../../any-kind/outcome.ts';
import { reasonOf } from '../../any-kind/reason.ts';
import { drbdInRingFile, ProtectTask, wantedDrbd, type DrbdSurvey } from '../apply/ring-file.ts';
import { allSetups, type Setup } from '../host/notes.ts';
import { eventsOf } from '../host/tools.ts';
import { hostOperation } from '../operations/host-operation.ts';
import { protect } from '../operations/protect.ts';
import { surveyDrbd } from '../operations/survey.ts';

export const drbdOperations: DataOperations = {
  ...drbdInRingFile,
  survey: (_, wanted) =>
    Promise.resolve(
      wantedDrbd(wanted).map(({ ticket, parameters }) =>
        surveyHost(ticket, parameters['resource'] ?? ''),
      ),
    ),
  perform: async (context, task, signal) => {
    if (!Check(ProtectTask, task)) return [otherRelease];
    const operation = hostOperation(
      context,
      { name: 'protect', ticket: task.ticket },
      protect(task.resource, task.listed),
    );
    return explainOutcome(await runOperation(operation, nestedPorts(signal)));
  },
  renewSecrets: (_, ticket) =>
    Promise.resolve([
      warning(
        'drbd-caution',
        `${ticket}: geobooth does not change the shared-secret of DRBD; change it in the resource's file at both sites`,
      ),
    ]),
  secure: (_, ticket) =>
    Promise.resolve([
      warning(
        'drbd-caution',
        `${ticket}: geobooth does not encrypt the traffic of DRBD; give DRBD a private link or a VPN`,
      ),
    ]),
  isHere: (_, ticket) => allSetups().some((one) => one.ticket === ticket),
  collect: () => ({ parts: allSetups().map(collectState), secrets: [] }),
};

function surveyHost(ticket: string, resource: string): DrbdSurvey {
  const isKnown = allSetups().some((one) => one.ticket === ticket);
  const survey = { ticket, isKnown, settings: {}, isPrimary: false, needsSettings: false };
  try {
    const { state, edit, needsAdjust } = surveyDrbd(resource);
    const needsSettings = edit !== null || needsAdjust;
    return { ...survey, fault: null, isPrimary: state?.isPrimary === true, needsSettings };
  } catch (thrown) {
    return { ...survey, fault: reasonOf(thrown) };
  }
}

function collectState({ resource }: Setup): BundlePart {
  const name = `drbd/${resource}.txt`;
  try {
    return collected(name, eventsOf(resource));
  } catch (thrown) {
    return notCollected(name, reasonOf(thrown));
  }
}
