import { type OptionName, optionFormats, optionNames } from '../../../protocol/container-options.ts';
import { t } from '../../text/text.ts';
import { Collapsible } from '../../ui/collapsible.tsx';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

/** Edits the options that Shoal shares with `docker run`. Each hint names the flag and its notation. */
export function OptionFields(props: FieldsProps) {
  const { input, area, choice, hasError } = fieldsOf(props);
  const fieldOf = (name: OptionName) => {
    const format = optionFormats[name];
    const label = `deploy.option.${name}` as const;
    const hint = { text: `--${format.flag}${'syntax' in format ? ` ${format.syntax}` : ''}` };
    if (format.kind === 'list') return area(name, label, hint, 1);
    if (format.kind !== 'toggle') return input(name, label, hint);
    return choice(name, label, hint, [
      { value: '', label: t('deploy.option.off') },
      { value: 'true', label: t('deploy.option.on') },
    ]);
  };
  const used = optionNames.filter((name) => props.form[name].trim() !== '');
  return (
    <Collapsible
      title={t('deploy.options')}
      summary={used.map((name) => t(`deploy.option.${name}`)).join(' · ') || t('deploy.optionsDefault')}
      hasError={hasError(...optionNames)}
    >
      <div class="form-grid">
        <p class="note whole wrap">{t('deploy.optionsHint')}</p>
        {optionNames.filter((name) => optionFormats[name].kind !== 'list').map(fieldOf)}
        {optionNames.filter((name) => optionFormats[name].kind === 'list').map(fieldOf)}
      </div>
    </Collapsible>
  );
}
