import { featureLabels } from '../../protocol/generated/feature-labels.ts';
import { labelText } from '../text/label-text.ts';

interface FeatureLabelProps {
  readonly of: keyof typeof featureLabels;
  /** The services that the label is about, if it does not apply to all that is next to it. */
  readonly subject?: string;
}

/** Says that a feature is beta or experimental. Stable features have no badge. */
export function FeatureLabel({ of, subject }: FeatureLabelProps) {
  const { label } = featureLabels[of];
  return (
    <span
      class={`badge feature-label ${label === 'beta' ? 'tone-busy' : 'tone-warn'}`}
      title={labelText(`${label}Hint`)}
    >
      {subject === undefined ? labelText(label) : `${labelText(label)}: ${subject}`}
    </span>
  );
}
