"""A LocalStack plugin that runs Lambda functions without Docker.

It sends each invocation to vaultsnapshot.support.servers.function.LambdaHost, whose address is in LAMBDA_HOST. LocalStack loads
the plugin if this folder is on PYTHONPATH and LAMBDA_RUNTIME_EXECUTOR is lambda-host.
"""

import os

import requests
from localstack.services.lambda_.invocation.lambda_models import FunctionVersion, InvocationResult
from localstack.services.lambda_.invocation.plugins import RuntimeExecutorPlugin
from localstack.services.lambda_.invocation.runtime_executor import RuntimeExecutor

# LocalStack sets more variables than these, but the real Lambda doesn't.
LAMBDA_VARIABLES = ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_LAMBDA_FUNCTION_NAME",
                    "AWS_LAMBDA_FUNCTION_VERSION", "AWS_LAMBDA_LOG_FORMAT")


class LambdaHostExecutor(RuntimeExecutor):
    def start(self, env_vars: dict[str, str]) -> None:
        config = self.function_version.config
        self._request("POST", "", {
            "name": self.function_version.id.function_name,
            "handler": config.handler,
            "memoryMegabytes": config.memory_size,
            "timeoutSeconds": config.timeout,
            "code": str(config.code.get_unzipped_code_location()),
            "ofLambda": {name: str(env_vars[name]) for name in LAMBDA_VARIABLES if name in env_vars},
            "environment": dict(config.environment or {}),
        })

    def invoke(self, payload: dict[str, str]) -> InvocationResult:
        request_id = payload["invoke-id"]
        result = self._request("POST", "/invocations", {"requestId": request_id, "event": payload["payload"]}).json()
        return InvocationResult(request_id, result["body"].encode(), is_error=result["failed"], logs=result["log"])

    def stop(self) -> None:
        self._request("DELETE", "", {})

    def _request(self, method, path, body):
        with requests.Session() as session:
            # Ignore proxy settings, because the host is on this machine.
            session.trust_env = False
            response = session.request(method, f"{os.environ['LAMBDA_HOST']}/environments/{self.id}{path}", json=body)
        response.raise_for_status()
        return response

    def get_address(self) -> str:
        return "127.0.0.1"

    def get_endpoint_from_executor(self) -> str:
        return "127.0.0.1"

    def get_runtime_endpoint(self) -> str:
        return os.environ["LAMBDA_HOST"]

    def get_logs(self) -> str:
        return ""

    @classmethod
    def prepare_version(cls, function_version: FunctionVersion) -> None:
        function_version.config.code.prepare_for_execution()

    @classmethod
    def cleanup_version(cls, function_version: FunctionVersion) -> None:
        pass


class LambdaHostPlugin(RuntimeExecutorPlugin):
    name = "lambda-host"

    def load(self, *args, **kwargs):
        return LambdaHostExecutor
