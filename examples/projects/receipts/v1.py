"""Release 1 calls the price amount."""

from worker import subscribe, work

work(subscribe(8_000), lambda order: {"amount": order["amount"]}, lambda priced: {"paid": priced["amount"]})
