"""The entries that a device shows, and the operations with which it changes them."""

import hashlib
import json
import secrets
from dataclasses import dataclass
from typing import Literal, NotRequired, TypedDict
from uuid import UUID

Values = dict[str, object]


class Change(TypedDict):
    merge: Literal["register", "counter"]
    value: NotRequired[object]
    seen: NotRequired[object]
    increment: NotRequired[int]


class Operation(TypedDict):
    op: Literal["create", "modify", "delete"]
    kind: str
    uuid: str
    changes: dict[str, Change]
    salt: NotRequired[str]
    isCondition: NotRequired[bool]


@dataclass
class Entry:
    kind: str
    attributes: Values


class Draft:
    """Collects the operations of one transaction. Each call sees the effects of the earlier calls."""

    def __init__(self, user: str, entries: dict[str, Entry]) -> None:
        self.entries = entries
        self.operations: list[Operation] = []
        self._user = user

    def create(self, kind: str, values: Values) -> str:
        """Creates an entry with these registers, and returns its UUID."""
        salt = secrets.token_hex(16)
        uuid = derive_uuid(self._user, salt)
        self._add(Operation(op="create", kind=kind, uuid=uuid, salt=salt, changes=_assign(values, {})))
        return uuid

    def modify(self, uuid: str, values: Values) -> None:
        """Assigns registers. None removes a value."""
        entry = self.entries[uuid]
        self._add(Operation(op="modify", kind=entry.kind, uuid=uuid, changes=_assign(values, entry.attributes)))

    def increment(self, uuid: str, attribute: str, amount: int) -> None:
        changes = {attribute: Change(merge="counter", increment=amount)}
        self._add(Operation(op="modify", kind=self.entries[uuid].kind, uuid=uuid, changes=changes))

    def expect(self, uuid: str, values: Values) -> None:
        """Makes the node reject the transaction unless the entry has these values."""
        kind = self.entries[uuid].kind
        self._add(Operation(op="modify", kind=kind, uuid=uuid, changes=_assign(values, values), isCondition=True))

    def delete(self, uuid: str) -> None:
        """Deletes an entry, even if somebody else has changed it. Call `expect` first to prevent that."""
        self._add(Operation(op="delete", kind=self.entries[uuid].kind, uuid=uuid, changes={}))

    def _add(self, operation: Operation) -> None:
        self.operations.append(operation)
        apply_operation(self.entries, operation)


def derive_uuid(user: str, salt: str) -> str:
    text = json.dumps(["entry", user, salt], separators=(",", ":"), ensure_ascii=False)
    digest = bytearray(hashlib.sha256(text.encode()).digest()[:16])
    digest[6] = digest[6] & 0x0F | 0x80
    digest[8] = digest[8] & 0x3F | 0x80
    return str(UUID(bytes=bytes(digest)))


def apply_operation(entries: dict[str, Entry], operation: Operation) -> None:
    """Predicts the effect that an operation will have on the node."""
    uuid = operation["uuid"]
    if operation["op"] == "create":
        if uuid in entries:
            return
        entries[uuid] = Entry(operation["kind"], {})
    elif operation["op"] == "delete":
        entries.pop(uuid, None)
    if uuid not in entries or operation.get("isCondition"):
        return
    values = entries[uuid].attributes
    for name, change in operation["changes"].items():
        if change["merge"] == "counter":
            count = values.get(name)
            values[name] = (count if isinstance(count, int) else 0) + change["increment"]
        elif "value" in change:
            values[name] = change["value"]
        else:
            values.pop(name, None)


def depends_on(later: Operation, earlier: Operation) -> bool:
    """Returns whether `later` uses an entry that `earlier` creates, or expects a value that `earlier` wrote."""
    values = {name: change.get("value") for name, change in later["changes"].items()}
    if earlier["op"] == "create":
        return earlier["uuid"] in (later["uuid"], *values.values())
    if earlier.get("isCondition") or not later.get("isCondition") or earlier["uuid"] != later["uuid"]:
        return False
    return any((name, change.get("value")) in values.items() for name, change in earlier["changes"].items())


def _assign(values: Values, seen: Values) -> dict[str, Change]:
    changes: dict[str, Change] = {}
    for name, value in values.items():
        changes[name] = Change(merge="register")
        if value is not None:
            changes[name]["value"] = value
        if seen.get(name) is not None:
            changes[name]["seen"] = seen[name]
    return changes
