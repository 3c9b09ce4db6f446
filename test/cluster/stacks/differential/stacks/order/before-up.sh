echo REVISION=1 >.env
