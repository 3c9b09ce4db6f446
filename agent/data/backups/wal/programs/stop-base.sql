-- Ends the online backup, and sets :label to the text of its `backup_label`. It does not wait for a user's `archive_command`.
\if :has_new_names
SELECT labelfile AS label FROM pg_backup_stop(false) \gset
\else
SELECT labelfile AS label FROM pg_stop_backup(false, false) \gset
\endif
