import { useEffect, useState } from 'preact/hooks';
import qrcode from 'qrcode-generator';
import type { TotpSecret } from '../../../../protocol/schemas/foundation/second-factor.ts';
import { call } from '../../../api/client.ts';
import { endSession } from '../../../api/sign-in.ts';
import { SignInForm, useAttempt } from '../../../shell/sign-in-form.tsx';
import { userText } from '../../../text/user-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { showSecret } from '../access/show-secret.tsx';

/** Replaces the open dialog with new recovery codes. */
export const showRecoveryCodes = ({ recoveryCodes }: { readonly recoveryCodes: readonly string[] }): void =>
  showSecret(userText('recoveryCodes'), userText('recoveryCodesDescription'), recoveryCodes.join('\n'));

/** The empty border that scanners need, in modules (ISO/IEC 18004). */
const MARGIN = 4;

/** Draws a text as a QR code. It is black on white in both themes, because some scanners cannot read an inverted one. */
function QrCode({ text, label }: { readonly text: string; readonly label: string }) {
  const code = qrcode(0, 'L');
  code.addData(text);
  code.make();
  const indexes = [...Array(code.getModuleCount()).keys()];
  const squares = indexes.flatMap((y) =>
    indexes.filter((x) => code.isDark(y, x)).map((x) => `M${x + MARGIN} ${y + MARGIN}h1v1h-1z`),
  );
  const size = indexes.length + 2 * MARGIN;
  return (
    <svg
      role="img"
      aria-label={label}
      width="100%"
      height={4 * size}
      viewBox={`0 0 ${size} ${size}`}
      shape-rendering="crispEdges"
    >
      <rect width={size} height={size} fill="white" />
      <path d={squares.join('')} fill="black" />
    </svg>
  );
}

/** Gets a new secret, and asks for the password and the first code. */
function useSetup() {
  const [totp, setTotp] = useState<TotpSecret>();
  const [password, setPassword] = useState('');
  const [code, setCode] = useState('');
  const loading = useAttempt();
  useEffect(() => loading.run(() => call('createTotpSecret', { body: {} }).then(setTotp)), []);
  const fields = (
    <>
      <p>{userText('scan')}</p>
      {loading.problem && <ProblemBox problem={loading.problem} />}
      {totp && <QrCode text={totp.uri} label={userText('qrCode')} />}
      {totp && <pre class="note">{totp.secret}</pre>}
      <TextField
        label={userText('currentPassword')}
        isSecret
        autocomplete="current-password"
        value={password}
        onText={setPassword}
      />
      <TextField
        label={userText('code')}
        hint={userText('firstCodeHint')}
        autocomplete="one-time-code"
        value={code}
        onText={setCode}
      />
    </>
  );
  const enable = () => call('enableSecondFactor', { body: { secret: totp?.secret ?? '', password, code } });
  return { fields, enable, isValid: totp !== undefined && password !== '' && code !== '' };
}

/** The dialog that sets up a second factor. */
export function SetupDialog() {
  const { fields, enable, isValid } = useSetup();
  return (
    <ActionDialog
      title={userText('setUpFactor')}
      action={userText('turnOn')}
      canSubmit={isValid}
      onSubmit={() => enable().then(showRecoveryCodes)}
    >
      {fields}
    </ActionDialog>
  );
}

/** The page that replaces the console until the user has set up the second factor that the mesh requires. */
export function RequiredSetup() {
  const { fields, enable, isValid } = useSetup();
  const [codes, setCodes] = useState<readonly string[]>();
  const attempt = useAttempt();
  if (codes !== undefined) {
    return (
      <SignInForm
        title={userText('recoveryCodes')}
        action={userText('codesSaved')}
        attempt={attempt}
        canSubmit
        onSubmit={async () => location.reload()}
      >
        <p>{userText('recoveryCodesDescription')}</p>
        <pre class="note">{codes.join('\n')}</pre>
      </SignInForm>
    );
  }
  return (
    <SignInForm
      title={userText('factorRequired')}
      action={userText('turnOn')}
      attempt={attempt}
      canSubmit={isValid}
      onSubmit={async () => setCodes((await enable()).recoveryCodes)}
      footer={
        <button type="button" class="quiet" onClick={endSession}>
          {userText('signOut')}
        </button>
      }
    >
      {fields}
    </SignInForm>
  );
}
