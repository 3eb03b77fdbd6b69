import { ideas, rejections } from "./ideas.js";

const element = (name, properties, ...children) => {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
};

ideas.find({ sort: [{ id: "asc" }] }).$.subscribe((all) => {
  const rows = all.map((idea) => {
    const rename = ({ target }) => idea.incrementalPatch({ title: target.value });
    const vote = () => idea.incrementalModify((old) => ({ ...old, votes: old.votes + 1, counted: old.counted + 1 }));
    const title = element("input", { value: idea.title, onchange: rename, ariaLabel: "Title" });
    const remove = element("button", { textContent: "Remove", onclick: () => idea.incrementalRemove() });
    return element("li", {}, title, element("button", { textContent: `+${idea.votes}`, onclick: vote }), remove);
  });
  document.querySelector("ul").replaceChildren(...rows);
});

rejections.subscribe(({ title, reason }) => {
  document.querySelector("[role=alert]").textContent = `"${title}" was not saved: ${reason}`;
});

document.querySelector("form").onsubmit = (event) => {
  event.preventDefault();
  void ideas.insert({ id: crypto.randomUUID(), title: event.target.title.value, votes: 0, counted: 0 });
  event.target.reset();
};

void navigator.serviceWorker.register("/worker.js");
