"""The stored state of a client, and the steps of the sync loop. This module does no I/O.

The step numbers refer to spec/client-protocol.md.
"""

import json
import secrets
from typing import NotRequired, TypedDict

from entries import Operation, Values, depends_on

KEEP_MICROS = 6 * 24 * 3600 * 10**6
TOLERANCE_MICROS = 600 * 10**6
WRITES_MAX = 100
WRITE_BYTES_MAX = 500_000


class Identity(TypedDict):
    client: str
    number: int


class Confirmation(TypedDict):
    token: str
    change_token: str | None
    micros: int


class Transaction(TypedDict):
    number: int
    nonce: int
    operations: list[Operation]
    attempts: int
    is_reflected: bool
    confirmation: NotRequired[Confirmation]
    origin: NotRequired[Identity]


class Reason(TypedDict):
    code: str
    reason: NotRequired[str]


class Rejection(TypedDict):
    nonce: int
    cause: Reason
    operations: list[Operation]
    may_have_been_applied: bool


class Part(TypedDict):
    area: str
    kind: str
    tag: str
    entries: dict[str, Values]


class State(TypedDict):
    client: str
    last: int
    floor: int
    log: list[Transaction]
    rejections: list[Rejection]
    cache: list[Part]
    token: NotRequired[str]
    floor_token: NotRequired[str]
    fork_token: NotRequired[str]


class EntryRow(TypedDict):
    uuid: str
    attributes: Values


class PartChange(TypedDict):
    area: str
    kind: str
    tag: str
    isWhole: bool
    removed: list[str]
    entries: list[EntryRow]


class Response(TypedDict):
    last: int
    token: str
    nowMicros: int
    parts: list[PartChange]
    dropped: list[list[str]]
    changeTokens: NotRequired[list[str | None]]
    rejected: NotRequired[Reason]
    fork: NotRequired[str]
    more: NotRequired[list[list[str]]]


def create_state() -> State:
    return State(client=secrets.token_hex(16), last=0, floor=1, log=[], rejections=[], cache=[])


def enqueue(state: State, operations: list[Operation]) -> None:
    if _measure(operations) > WRITE_BYTES_MAX:
        raise ValueError(f"The transaction exceeds {WRITE_BYTES_MAX} bytes. Split it into smaller transactions.")
    number = state["floor"] + len(state["log"])
    nonce = secrets.randbits(53)
    state["log"].append(Transaction(number=number, nonce=nonce, operations=operations, attempts=0, is_reflected=False))


def list_queue(state: State) -> list[Transaction]:
    return [transaction for transaction in state["log"] if transaction["number"] > state["last"]]


def start_request(state: State, user: str, is_probe: bool) -> tuple[Values, list[int]]:
    """Steps 1 and 2. Returns the request, and the numbers of the transactions whose operations it carries."""
    writes: list[Values] = []
    sent: list[int] = []
    size = 0
    for transaction in list_queue(state)[:WRITES_MAX]:
        size += _measure(transaction["operations"])
        has_operations = not is_probe and size <= WRITE_BYTES_MAX
        writes.append(_build_write(transaction, has_operations))
        if has_operations:
            transaction["attempts"] += 1
            sent.append(transaction["number"])
    request: Values = {
        "version": 1,
        "user": user,
        "client": state["client"],
        "last": state["last"],
        "floor": state["floor"],
        "token": state.get("token"),
        "floorToken": state.get("floor_token"),
        "forgottenTokens": [state["fork_token"]] if "fork_token" in state else None,
        "tags": [[part["area"], part["kind"], part["tag"]] for part in state["cache"]],
        "writes": writes,
        "waitMs": 0,
    }
    return _omit_none(request), sent


def subtract_attempts(state: State, sent: list[int], last: int) -> None:
    """Records that a request has applied none of the transactions after `last`."""
    for transaction in state["log"]:
        if transaction["number"] > last and transaction["number"] in sent:
            transaction["attempts"] -= 1


def store_response(state: State, sent: list[int], response: Response) -> bool:
    """Steps 4 to 10. Returns whether the sync is complete."""
    subtract_attempts(state, sent, response["last"])
    asks_for_resend = response["last"] < state["last"]
    _forget_expired(state, response["nowMicros"] - KEEP_MICROS - (TOLERANCE_MICROS if asks_for_resend else 0))
    if response["last"] < state["floor"] - 1:
        return False
    _confirm(state, response)
    if "rejected" in response:
        _reject(state, response["rejected"])
    queue = list_queue(state)
    if "more" not in response and not any("confirmation" in transaction for transaction in queue):
        _update_cache(state, response)
    if "fork" in response:
        _fork(state)
    return not queue and "more" not in response and "fork" not in response


def _build_write(transaction: Transaction, has_operations: bool) -> Values:
    write: Values = {"number": transaction["number"], "nonce": transaction["nonce"]}
    if "confirmation" in transaction:
        write["token"] = transaction["confirmation"]["token"]
        write["changeToken"] = transaction["confirmation"]["change_token"]
    if has_operations:
        write["isRetry"] = transaction["attempts"] > 0
        write["operations"] = transaction["operations"]
        if "origin" in transaction:
            write["carried"] = {**transaction["origin"], "operations": transaction["operations"]}
            write["operations"] = []
    return _omit_none(write)


def _forget_expired(state: State, before_micros: int) -> None:
    """Step 5."""
    log = state["log"]
    while log and log[0]["number"] <= state["last"] and log[0]["is_reflected"]:
        confirmation = log[0]["confirmation"]
        if confirmation["micros"] >= before_micros:
            break
        del log[0]
        state["floor"] += 1
        state["floor_token"] = confirmation["change_token"] or confirmation["token"]


def _confirm(state: State, response: Response) -> None:
    """Step 6."""
    change_tokens = iter(response.get("changeTokens", []))
    for transaction in list_queue(state):
        if transaction["number"] > response["last"]:
            break
        earlier = transaction.get("confirmation")
        transaction["confirmation"] = Confirmation(
            token=response["token"],
            change_token=next(change_tokens, None) or (earlier["change_token"] if earlier else None),
            micros=response["nowMicros"],
        )
    state["last"] = response["last"]
    state["token"] = response["token"]


def _reject(state: State, cause: Reason) -> None:
    """Step 7. Rejects the first queued transaction, and the transactions that depend on it."""
    undone: list[Operation] = []
    for index, transaction in enumerate(list_queue(state)):
        operations = transaction["operations"]
        if index > 0 and not any(depends_on(later, earlier) for later in operations for earlier in undone):
            continue
        undone += operations
        is_in_doubt = transaction["attempts"] > 0
        state["rejections"].append(
            Rejection(nonce=transaction["nonce"], cause=cause, operations=operations, may_have_been_applied=is_in_doubt)
        )
        transaction["operations"] = []
        transaction.pop("confirmation", None)
        transaction.pop("origin", None)


def _update_cache(state: State, response: Response) -> None:
    """Step 8."""
    parts = {(part["area"], part["kind"]): part for part in state["cache"]}
    for area, kind in response["dropped"]:
        parts.pop((area, kind), None)
    for change in response["parts"]:
        area, kind = change["area"], change["kind"]
        entries = parts[area, kind]["entries"] if (area, kind) in parts and not change["isWhole"] else {}
        for uuid in change["removed"]:
            entries.pop(uuid, None)
        entries.update({row["uuid"]: row["attributes"] for row in change["entries"]})
        parts[area, kind] = Part(area=area, kind=kind, tag=change["tag"], entries=entries)
    state["cache"] = list(parts.values())
    for transaction in state["log"]:
        transaction["is_reflected"] = transaction["number"] <= state["last"]


def _fork(state: State) -> None:
    """Step 9. Continues under a new client ID."""
    offset = state["floor"] - 1
    for transaction in state["log"]:
        if transaction["number"] <= state["last"]:
            transaction.setdefault("origin", Identity(client=state["client"], number=transaction["number"]))
        elif transaction["number"] == state["last"] + 1:
            transaction.pop("origin", None)
        transaction["number"] -= offset
    state["client"] = secrets.token_hex(16)
    state["last"] -= offset
    state["floor"] = 1
    state["fork_token"] = state["token"]
    state.pop("floor_token", None)


def _measure(operations: list[Operation]) -> int:
    # NaN is not JSON, and would make every later request invalid.
    return len(json.dumps(operations, allow_nan=False))


def _omit_none(members: Values) -> Values:
    return {name: value for name, value in members.items() if value is not None}
