/** Shows short technical values, such as host names, as a wrapping list. */
export const Labels = ({ labels }: { readonly labels: readonly string[] }) => (
  <ul class="labels">
    {labels.map((label) => (
      <li key={label}>{label}</li>
    ))}
  </ul>
);
