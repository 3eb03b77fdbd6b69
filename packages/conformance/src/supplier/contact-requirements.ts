import { expectType, FEATURE, fieldsOf, message, TYPE } from "../message.js";
import { elementsOf, integerOf, textOf } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { withAsking } from "../trial.js";
import { must, NotTested } from "../violation.js";

const contacts = requirementsOf("supplier", "13.18 Contacts");

export const contactRequirements: readonly Requirement[] = [
  contacts("contacts.answers", "answers AskContacts with the age of its data, and lists each node once", (trial) =>
    withAsking(trial, async (asking) => {
      if (!asking.hello.features.includes(FEATURE.contacts))
        throw new NotTested("the peer does not announce the contacts feature");
      const reply = expectType(await asking.ask(message(TYPE.askContacts)), TYPE.contacts, "AskContacts");
      const [ageMs, list] = fieldsOf(reply, 2);
      integerOf(ageMs, "the age of the data");
      const nodes = elementsOf(list, 0, "the contacts").map((contact) => {
        const [node, contactAgeMs, relays] = elementsOf(contact, 3, "a contact");
        integerOf(contactAgeMs, "a contact's age");
        integerOf(relays, "a contact's number of relays");
        return textOf(node, "a contact's node", 512);
      });
      must(new Set(nodes).size === nodes.length, "a node is listed twice among the contacts");
    }),
  ),
];
