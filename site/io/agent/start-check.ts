/** Compares the parameters of a resource with the description of its agent, before a start. */
import { checkParameters } from '../../../core/cluster/transition/check-parameters.ts';
import { metadataOf } from './agent-metadata.ts';
import type { StartCheck } from './ocf-agent.ts';

/** An error message, or null. A missing or broken description does not prevent the start. */
export const parameterFault: StartCheck = async ({ agent, parameters }, folders, sequence) => {
  const metadata = await metadataOf(agent, folders, sequence);
  return metadata.ok ? checkParameters(metadata.value, parameters) : null;
};
