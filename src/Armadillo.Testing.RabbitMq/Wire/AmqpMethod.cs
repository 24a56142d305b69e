namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>The class in the upper half, and the method in the lower one.</summary>
internal enum AmqpMethod
{
    /// <summary>The frame has content or a heartbeat.</summary>
    None = 0,
    ConnectionStart = (10 << 16) | 10,
    ConnectionStartOk = (10 << 16) | 11,
    ConnectionOpen = (10 << 16) | 40,
    ConnectionClose = (10 << 16) | 50,
    ChannelOpen = (20 << 16) | 10,
    ChannelClose = (20 << 16) | 40,
    ExchangeDeclare = (40 << 16) | 10,
    ExchangeDelete = (40 << 16) | 20,
    ExchangeBind = (40 << 16) | 30,
    ExchangeUnbind = (40 << 16) | 40,
    QueueDeclare = (50 << 16) | 10,
    QueueBind = (50 << 16) | 20,
    QueuePurge = (50 << 16) | 30,
    QueueDelete = (50 << 16) | 40,
    QueueUnbind = (50 << 16) | 50,
    Consume = (60 << 16) | 20,
    ConsumeOk = (60 << 16) | 21,
    Cancel = (60 << 16) | 30,
    CancelOk = (60 << 16) | 31,
    Publish = (60 << 16) | 40,
    Return = (60 << 16) | 50,
    Deliver = (60 << 16) | 60,
    Get = (60 << 16) | 70,
    GetOk = (60 << 16) | 71,
    Ack = (60 << 16) | 80,
    Reject = (60 << 16) | 90,
    Nack = (60 << 16) | 120,
    ConfirmSelect = (85 << 16) | 10,
    TxSelect = (90 << 16) | 10,
    TxCommit = (90 << 16) | 20,
    TxRollback = (90 << 16) | 30,
}
