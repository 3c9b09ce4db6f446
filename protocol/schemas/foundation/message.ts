import Type from 'typebox';
import { isMessage, type Message } from '../../messages/template.ts';

/** The coded form of the English text in the field beside it. `isMessage` limits its depth and size. */
export const CodedMessage = Type.Refine(
  Type.Unsafe<Message>(
    Type.Object(
      {
        code: Type.String({ description: 'Identifies the template, for example `placement.cordoned`.' }),
        params: Type.Object(
          {},
          {
            additionalProperties: true,
            description: 'Values for the placeholders: strings, numbers, nested messages, or lists of these.',
          },
        ),
      },
      {
        $id: 'CodedMessage',
        description: 'A text as a code and parameters, for translation. If the code is unknown, show the English text.',
      },
    ),
  ),
  isMessage,
);

/** The `codedDetail` field that goes with every `detail` field. Fill both with `toDetail`. */
export const codedDetail = Type.Optional(CodedMessage);

/** A text for users, with its coded form. */
export const detailOf = (maxLength: number) => Type.Object({ detail: Type.String({ maxLength }), codedDetail });
