// What both formats say of the package.
export const MAINTAINER = 'The authors of geobooth <maintainers@geobooth.invalid>';
export const SUMMARY = 'multi-site ticket manager that takes the place of booth';
export const DESCRIPTION = [
  'geobooth decides which one of several sites holds a ticket, the right to run',
  'a service, and starts or stops what is tied to it. It speaks the protocol of',
  'booth, reads the same configuration and has the same commands.',
];
