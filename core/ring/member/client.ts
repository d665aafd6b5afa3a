/** What is known of the sender of an authentic request. */
export interface Client {
  /** Where the connection comes from; null: unknown. */
  readonly address: string | null;
  /** `none`: the ring has no key. */
  readonly key: 'site' | 'ring' | 'none';
  /** It has the site's key, or this site has none. */
  readonly mayActForSite: boolean;
  readonly wantsEncrypted: boolean;
}
