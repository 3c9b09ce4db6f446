import Type from 'typebox';
import { limits } from '../../limits.ts';
import { field, secret } from '../../resources/fields.ts';
import { resource } from '../../resources/resource.ts';
import { SignInUrl } from './user.ts';

export const oidcProvider = resource('oidc', {
  noun: 'single sign-on provider',
  purpose:
    "Lets users sign in through OpenID Connect. At the provider, register the console's URL with a trailing slash as a redirect URI.",
  deletion: 'Users of the provider can no longer sign in. Their accounts, sessions and tokens remain.',
  examples: [
    'shoal setting set oidc --issuer https://accounts.google.com --client-id ID --client-secret-file secret.txt --domain example.com',
  ],
  fields: {
    issuer: field(SignInUrl, { label: 'Issuer URL', isRequired: true, example: 'https://accounts.google.com' }),
    clientId: field(Type.String({ minLength: 1, maxLength: 256 }), {
      label: 'Client ID',
      isRequired: true,
      example: 'shoal',
    }),
    clientSecret: secret(
      field(Type.String({ pattern: '\\S', maxLength: 1_024 }), {
        label: 'Client secret',
        isRequired: true,
        example: 'SECRET',
      }),
      { sentTo: ['issuer'] },
    ),
    domains: field(
      Type.Array(Type.String({ pattern: '^(\\*|[A-Za-z0-9.-]+)$', maxLength: 253 }), { minItems: 1, maxItems: 64 }),
      {
        label: 'Allowed e-mail domains',
        help: 'Users need a verified address in one of them. * admits every user of the provider.',
        flag: 'domain',
        isRequired: true,
        example: ['example.com'],
      },
    ),
  },
  columns: ['issuer', 'domains'],
});

export const signInPolicy = resource('sign-in-policy', {
  noun: 'sign-in policy',
  purpose: 'Says what the mesh requires of users who sign in. A change also applies to existing sessions.',
  deletion: 'A second factor becomes optional, and a single sign-on has no time limit.',
  examples: ['shoal setting set sign-in-policy --require-totp --sso-max-age 7d'],
  fields: {
    isSecondFactorRequired: field(Type.Boolean(), {
      label: 'Require a second factor',
      help: 'Users with a password, including you, must set one up before they continue. Tokens, robots and SSH keys keep working.',
      flag: 'require-totp',
      default: false,
    }),
    ssoMaxAgeMs: field(Type.Integer({ minimum: 1_000, maximum: limits.accessTokenMaxMs }), {
      label: 'Time limit of a single sign-on',
      help: 'After this time, sessions end, and personal tokens and SSH keys stop working until their user signs in again.',
      example: 7 * 86_400_000,
    }),
  },
  columns: ['isSecondFactorRequired', 'ssoMaxAgeMs'],
});
