import { expect, it } from 'vitest';
import { listConsoleFiles } from '../../../agent/daemon/console-files.ts';
import { brokenRules, openBrowser, openPage, signIn } from '../../framework/browser.ts';
import { serveMesh } from '../../framework/served-mesh.ts';

it('sets up and tests channels, the SMTP server and the heartbeat, and shows a link whose e-mail failed', async () => {
  await using served = await serveMesh({ console: await listConsoleFiles() });
  await using browser = await openBrowser();
  const { page } = await openPage(browser);
  const sent: string[] = [];
  served.mesh.postWebhook = async (url) => {
    sent.push(url);
    return { status: 200, body: '{"errcode":310000,"errmsg":"sign not match"}' };
  };
  served.mesh.sendMail = async ({ password }, { to }) => void sent.push(`${password} ${to}`);
  await served.mesh.run(1, { kind: 'team.put', team: 'blue' });
  await signIn(page, served.url, served.tokens.admin);
  const dialog = page.getByRole('dialog');
  const press = (name: string, within = dialog) => within.getByRole('button', { name, exact: true }).first().click();
  const row = (text: string) => page.getByRole('row').filter({ hasText: text });
  const main = page.getByRole('main');
  async function submit(fields: Record<string, string>, action = 'Save'): Promise<void> {
    for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(value);
    expect(await brokenRules(page, Object.keys(fields).join())).toEqual([]);
    await press(action);
    await dialog.waitFor({ state: 'hidden' });
  }

  await page.goto(`${served.url}/#/settings?tab=notifications`);
  await press('Set up', main);
  await submit({ Host: 'smtp.test', 'Sender address': 'shoal@example.com', 'User name': 'shoal', Password: 'sesame' });
  await main.getByText('smtp.test').waitFor();

  await press('Add notification channel', main);
  await dialog.getByLabel('Owner').selectOption('blue');
  await dialog.getByLabel('Format').selectOption('email');
  const recipients = dialog.getByRole('group', { name: 'Recipients' });
  await recipients.getByRole('textbox').fill('ann@example.com');
  await press('Add', recipients);
  await recipients.getByRole('textbox').last().fill('bob@example.com');
  await submit({ Name: 'mail' });
  await press('Send test', row('blue'));
  await submit({}, 'Send test');
  expect(sent).toEqual(['sesame ann@example.com,bob@example.com']);

  // The URL selects the format, which adds the field for the secret.
  await press('Add notification channel', main);
  await submit({
    Name: 'chat',
    'Webhook URL': 'https://oapi.dingtalk.com/robot/send?access_token=1',
    'Signing secret': 'SEC1',
  });
  await press('Send test', row('DingTalk'));
  await press('Send test');
  await dialog.getByText('sign not match').waitFor();
  expect(sent[1]).toContain('&sign=');
  await press('Cancel');

  await press('Set up', main);
  await submit({ "Monitor's URL": 'https://monitor.test/ping', Interval: '30s' });
  await main.getByText('monitor.test').waitFor();
  expect(await brokenRules(page, 'notifications')).toEqual([]);

  await page.goto(`${served.url}/#/users`);
  await press('Invite a user', main);
  await dialog.getByLabel('Send by e-mail to').fill('ann@example.com');
  await press('Create link');
  await dialog.getByRole('heading', { name: 'The e-mail was not sent' }).waitFor();
  await dialog.getByText('/#/invite/').waitFor();
});
