"""Lists a bucket with a session as SAM creates it. SameAsBotocoreIT compares the CLI's requests with these."""

import argparse
import os

import botocore.session  # type: ignore[import-not-found]


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--profile")
    parser.add_argument("--region")
    options = parser.parse_args()
    session = botocore.session.Session(profile=options.profile)
    if options.region:
        session.set_config_variable("region", options.region)
    session.create_client("s3").list_objects_v2(Bucket=os.environ["SNAPSHOT_BUCKET"])


if __name__ == "__main__":
    main()
