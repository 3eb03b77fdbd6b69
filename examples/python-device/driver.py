"""Lets `concordat test-client` drive the device. Each line of standard input is one command."""

import json
import sys
from pathlib import Path
from typing import TypedDict

from device import Device, SyncError
from entries import Values


class Call(TypedDict, total=False):
    call: str
    kind: str
    uuid: str
    values: Values
    attribute: str
    amount: int


def transact(device: Device, calls: list[Call]) -> Values:
    with device.transact() as draft:
        for call in calls:
            match call["call"]:
                case "create":
                    uuid = draft.create(call["kind"], call["values"])
                case "modify":
                    draft.modify(call["uuid"], call["values"])
                case "increment":
                    draft.increment(call["uuid"], call["attribute"], call["amount"])
                case "expect":
                    draft.expect(call["uuid"], call["values"])
                case "delete":
                    draft.delete(call["uuid"])
    return {"uuid": uuid}


def sync(device: Device) -> Values:
    try:
        device.sync()
    except SyncError as error:
        return {"error": str(error)}
    return {}


def list_rejected(device: Device) -> list[Values]:
    return [
        {"uuid": operation["uuid"], "mayHaveBeenApplied": rejection["may_have_been_applied"]}
        for rejection in device.rejections()
        for operation in rejection["operations"]
        if operation["op"] == "create"
    ]


def main() -> None:
    for line in sys.stdin.buffer:
        command = json.loads(line)
        answer: Values = {}
        match command["command"]:
            case "open":
                device = Device(Path(command["directory"], "device.sqlite"), command["url"], command["user"])
            case "transact":
                answer = transact(device, command["calls"])
            case "sync":
                answer = sync(device)
            case "entries":
                answer = {"entries": [{"uuid": uuid, **vars(entry)} for uuid, entry in device.entries().items()]}
            case "rejected":
                answer = {"rejected": list_rejected(device)}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
