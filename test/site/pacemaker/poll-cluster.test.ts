import { expect, test } from 'vitest';
import { virtualSite } from './virtual-site.ts';

test.each([1000, 5000, 10_000])(
  'a revoke in the cluster is reported although renewals every %i ms coincide with the polls',
  (renewalMs) => {
    const site = virtualSite();
    site.port.load(['db'], () => undefined);
    site.pass(100);
    site.commit(site.change('db'));
    site.pass(renewalMs - 99);
    site.cib.answer({ tool: 'crm_ticket', args: ['-t', 'db', '-r'], input: '' });
    while (site.now() < 11_000) {
      site.commit(site.change('db'));
      site.pass(Math.min(renewalMs, 11_000 - site.now()));
    }
    expect(site.events).toMatchObject([
      { event: 'ticket-changed-in-cluster', fields: { ticket: 'db', state: 'revoked' } },
    ]);
  },
);
