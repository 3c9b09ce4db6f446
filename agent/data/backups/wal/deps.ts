export type WalModuleDeps = BackupsModuleDeps &
  DatabasesModuleDeps &
  DatabasesServices &
  BlobsServices &
  Pick<RuntimeServices, 'engineCleaner'> & { readonly blobs: Blobs; readonly images: Images };

export type WalDeps = WalModuleDeps & { readonly records: CatalogView };
