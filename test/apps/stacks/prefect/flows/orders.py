from prefect import flow


@flow(log_prints=True)
def ship(order: str):
    print(f'shipped {order}')
