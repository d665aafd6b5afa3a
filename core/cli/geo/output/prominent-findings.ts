/** Selects the findings that every status shows on lines of their own. */
import type { ReportedFinding } from '../../../ring/view/explanation.ts';

const loud: readonly ReportedFinding['state'][] = [
  'lease-not-enforced',
  'stops-too-long',
  'revoke-not-stored',
  'grant-not-stored',
  'revoked-in-cluster',
  'granted-in-cluster',
  'ticket-frozen',
];

/** True if two sites may run the same resources, or none may: such a finding must not be overlooked. */
export const isProminent = ({ state }: ReportedFinding): boolean => loud.includes(state);
