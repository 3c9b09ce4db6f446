/** What a mesh does not do after a restore from an off-site backup. */
export const PAUSED_WORK = 'backups, cron jobs, git polling and all changes to outside systems';
export const RESUME_HINT = 'shoal agent restore resume   (once the old mesh has stopped)';
