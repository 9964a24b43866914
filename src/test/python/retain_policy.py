"""A LocalStack plugin that keeps resources with the deletion policy RetainExceptOnCreate when their stack is deleted.

LocalStack only implements Retain, and would empty and delete the snapshot bucket. It loads the plugin if this directory is on
PYTHONPATH.
"""

# Only LocalStack's Python environment has these modules.
from localstack.runtime import hooks  # type: ignore[import-not-found]
from localstack.services.cloudformation.engine.v2 import change_set_model_preproc  # type: ignore[import-not-found]


def install() -> None:
    resource_class = change_set_model_preproc.PreprocResource
    initialize = resource_class.__init__

    def initialize_with_retain(resource: object, *arguments: object, **options: object) -> None:
        if options.get("deletion_policy") == "RetainExceptOnCreate":
            options["deletion_policy"] = "Retain"
        initialize(resource, *arguments, **options)

    resource_class.__init__ = initialize_with_retain


plugin = hooks.on_infra_start()(install)
