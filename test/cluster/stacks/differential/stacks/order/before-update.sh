echo REVISION=2 >.env
