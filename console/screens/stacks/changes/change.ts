/** A pending change of a file, a field or a variable. It has no texts if they are secret or unknown. */
export interface Change {
  readonly name: string;
  readonly kind: 'added' | 'changed' | 'removed';
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}
