/** English templates for the messages of `agent/health/notifications`. */
export const notifications = {
  'notifications.set': 'notification channel {name} saved',
  'notifications.deleted': 'notification channel {name} deleted',
  'notifications.not-found': 'notification channel {name} not found',
  'notifications.too-many': 'a mesh can have at most {max} notification channels; delete one first',
  'notifications.invalid-url': 'the URL must be a valid http:// or https:// URL',
} as const;
