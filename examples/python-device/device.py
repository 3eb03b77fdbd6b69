"""An offline client for Concordat. This module adds storage and HTTP to the steps in protocol.py."""

import json
import sqlite3
import time
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import protocol
from entries import Draft, Entry, Values, apply_operation
from protocol import Rejection, Response, State

# A node may wait for replication several times in one request.
TIMEOUT_SECONDS = 100


class SyncError(Exception):
    """A request has failed. The device keeps its transactions, so call `sync` again later."""

    def __init__(self, message: str, is_unapplied: bool = False) -> None:
        super().__init__(message)
        self.is_unapplied = is_unapplied


class Device:
    """One user's data on this device. Use it from one thread."""

    def __init__(self, file: Path, url: str, user: str, headers: dict[str, str] | None = None) -> None:
        self.headers = headers or {}
        self._url = url
        self._user = user
        self._is_reachable = False
        self._db = sqlite3.connect(file)
        # The exclusive lock keeps a second process from running the loop on the same state.
        self._db.executescript("""
            PRAGMA locking_mode = EXCLUSIVE;
            PRAGMA synchronous = FULL;
            BEGIN EXCLUSIVE;
            CREATE TABLE IF NOT EXISTS state (user TEXT PRIMARY KEY, json TEXT NOT NULL);
            COMMIT;
        """)

    def entries(self) -> dict[str, Entry]:
        """Returns the visible entries by UUID, including the effects of unsent transactions."""
        state = self._load()
        entries = {
            uuid: Entry(part["kind"], attributes)
            for part in state["cache"]
            for uuid, attributes in part["entries"].items()
        }
        for transaction in state["log"]:
            if not transaction["is_reflected"]:
                for operation in transaction["operations"]:
                    apply_operation(entries, operation)
        return entries

    @contextmanager
    def transact(self) -> Iterator[Draft]:
        """Queues the calls in a `with` block as one transaction. If the block raises, nothing is queued."""
        draft = Draft(self._user, self.entries())
        yield draft
        with self._update() as state:
            protocol.enqueue(state, draft.operations)

    def rejections(self) -> list[Rejection]:
        return self._load()["rejections"]

    def discard(self, rejection: Rejection) -> None:
        """Removes a rejection from the list, once a person has seen it."""
        with self._update() as state:
            state["rejections"].remove(rejection)

    def sync(self) -> None:
        """Sends all queued transactions, and downloads all changes. Raises SyncError if a request fails."""
        is_complete = False
        while not is_complete:
            with self._update() as state:
                request, sent = protocol.start_request(state, self._user, is_probe=not self._is_reachable)
            try:
                response = self._post(request)
            except SyncError as error:
                self._is_reachable = False
                with self._update() as state:
                    if error.is_unapplied:
                        protocol.subtract_attempts(state, sent, state["last"])
                raise
            self._is_reachable = True
            with self._update() as state:
                is_complete = protocol.store_response(state, sent, response)

    def close(self) -> None:
        self._db.close()

    def _post(self, body: Values) -> Response:
        """Step 3."""
        request = Request(self._url, json.dumps(body).encode(), {"content-type": "application/json", **self.headers})
        try:
            try:
                with urlopen(request, timeout=TIMEOUT_SECONDS) as answer:
                    response: Response = json.load(answer)
            except HTTPError as error:
                text = error.read().decode(errors="replace")
                is_unapplied = error.code < 500 and '"concordat-sync"' in text
                raise SyncError(f"The server answered with status {error.code}: {text}", is_unapplied) from error
        except (OSError, HTTPException, ValueError) as error:
            raise SyncError(f"The request has failed: {error}") from error
        if not isinstance(response, dict) or not {"last", "token", "parts", "dropped"} <= response.keys():
            raise SyncError(f"{self._url} did not answer as a sync route. Check the URL.")
        response.setdefault("nowMicros", time.time_ns() // 1000)
        return response

    def _load(self) -> State:
        row = self._db.execute("SELECT json FROM state WHERE user = ?", [self._user]).fetchone()
        state: State = json.loads(row[0]) if row else protocol.create_state()
        return state

    @contextmanager
    def _update(self) -> Iterator[State]:
        """Stores all changes to the state in one atomic and durable write."""
        state = self._load()
        yield state
        with self._db:
            self._db.execute("REPLACE INTO state VALUES (?, ?)", [self._user, json.dumps(state)])
